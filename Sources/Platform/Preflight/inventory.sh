# shellcheck shell=sh
# Lists what is on a server before Trivet installs something there. It changes nothing. Each line begins with its topic.
PATH=$PATH:/usr/sbin:/sbin

topic() { sed "s/^/$1 /"; }

# inventory PACKAGE…: says which of these packages are installed, among much else.
inventory() {
    # shellcheck disable=SC1091 # the server's own file
    (. /etc/os-release && printf 'system %s\nname %s\n' "${ID:-}" "${PRETTY_NAME:-}")
    dpkg-query -W -f '${db:Status-Status} ${Package}\n' "$@" | sed -n 's/^installed /package /p'
    df --output=avail -B1 /usr /var/lib | sed 1d | topic free
    ss -Hltnp | topic listener
    databases | topic database
    ufw status | grep -qx 'Status: active' && echo 'firewall ufw'
    systemctl -q is-active firewalld && echo 'firewall firewalld'
    nft --terse list ruleset | topic nft
    grep -qx filter /proc/net/ip_tables_names && iptables-legacy-save -t filter | grep -E '^(:|-A )INPUT ' | topic iptables
    true
} 2> /dev/null

# The databases of a server that Trivet did not set up. Trivet's own has an account for its routers.
databases() {
    grep -qas trivet_watch /var/lib/mysql/mysql/global_priv.MAD || [ -e /var/lib/mysql/trivet.index ] ||
        find /var/lib/mysql/ -mindepth 1 -maxdepth 1 -type d -printf '%f\n'
}
