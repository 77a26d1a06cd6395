# shellcheck shell=sh
# Debian's packages on a host. HELD: a pattern of those that Trivet holds; what the operator holds stays as it is.

# upgrade OPTIONS…: removes nothing.
upgrade() {
    theirs=$(apt-mark showhold | grep -vxE "$HELD" | xargs -r dpkg-query -Wf '${binary:Package}=${Version} ') || true
    # shellcheck disable=SC2086 # one word a package
    "$@" upgrade --with-new-pkgs --ignore-hold $theirs
}

# has_newer_kernel DIRECTORY RUNNING STAT: Debian writes /run/reboot-required only once unattended-upgrades is installed. A kernel that was
# there at the boot does not count. The boot loader has passed it over, and another reboot would change nothing.
has_newer_kernel() {
    newest=$(find "$1" -maxdepth 1 -name "vmlinuz-*-${2##*-}" 2> /dev/null | sort -V | tail -n 1)
    [ -n "$newest" ] && dpkg --compare-versions "${newest##*/vmlinuz-}" gt "$2" &&
        [ "$(stat -c %Z "$newest")" -gt "$(sed -n 's/^btime //p' "$3")" ]
}

# What waits. Changes nothing, takes no lock, and lets everything else go first.
look() {
    if [ -e /run/reboot-required ] || has_newer_kernel /boot "$(uname -r)" /proc/stat; then echo Outdated kernel; fi
    grep -lsE ' /usr/(bin|sbin|lib)/.* \(deleted\)$' /proc/[0-9]*/maps | while IFS=/ read -r _ _ process _; do
        sed -n 's|^.*:/system.slice/\([^/]*\)\.service.*|Outdated \1|p' "/proc/$process/cgroup" || true
    done | sort -u
    upgrade nice -n 19 apt-get -s -o Debug::NoLocking=1
}

finish_interrupted() { [ -z "$(dpkg --audit)" ] || DEBIAN_FRONTEND=noninteractive dpkg --force-confold --configure -a || true; }

# Reads Debian's lists. What was cut off is finished first: without Docker nobody could speak for the Swarm.
refresh() {
    finish_interrupted
    apt-get update -qq -o DPkg::Lock::Timeout=300
}

download() {
    finish_interrupted
    upgrade apt-get -y -q --download-only --allow-change-held-packages -o DPkg::Lock::Timeout=300
}

# Goes on where an installation was cut off.
install() {
    export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
    # What APT installs is held no more: the list outlives a loss of power.
    holds=/var/lib/trivet/holds
    [ -e $holds ] || { apt-mark showhold > $holds.new && mv $holds.new $holds; }
    trap finish EXIT
    # What cannot be finished as it is, the newer one may finish.
    dpkg --force-confold --configure -a || true
    upgrade apt-get -y -q --allow-change-held-packages -o Dpkg::Options::=--force-confold -o DPkg::Lock::Timeout=300
}

finish() {
    xargs -r apt-mark -qq hold < $holds
    rm $holds
    # Debian's scripts stop a member of the database, and its agent starts what is wanted.
    mkdir -p /run/trivet
    touch /run/trivet/database.wanted
}
