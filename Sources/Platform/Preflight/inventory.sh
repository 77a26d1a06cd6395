# shellcheck shell=sh
# Inspects a server before Trivet installs anything. It changes nothing. Each output line starts with its topic.
PATH=$PATH:/usr/sbin:/sbin

topic() { sed "s/^/$1 /"; }

# inventory PACKAGE…: prints the OS, free space, ports, databases, firewalls, and which of the packages are installed.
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
    # Oracle's images have such rules, but not nft, and nft does not show their verdict.
    iptables-nft-save -t filter | grep -E '^(:|-A )INPUT ' | topic iptables
    true
} 2> /dev/null

# Lists the databases of a MariaDB that Trivet did not set up. The trivet_watch account marks one that it did.
databases() {
    grep -qas trivet_watch /var/lib/mysql/mysql/global_priv.MAD || [ -e /var/lib/mysql/trivet.index ] ||
        find /var/lib/mysql/ -mindepth 1 -maxdepth 1 -type d -printf '%f\n'
}
