# shellcheck shell=sh
# Lists, downloads and installs package updates on a host. HELD is a pattern of the packages that Trivet holds. Packages
# that the operator holds are not upgraded.

# upgrade COMMAND…: runs an upgrade with the given apt-get command. It never removes a package.
upgrade() {
    theirs=$(apt-mark showhold | grep -vxE "$HELD" | xargs -r dpkg-query -Wf '${binary:Package}=${Version} ') || true
    # shellcheck disable=SC2086 # one word a package
    "$@" upgrade --with-new-pkgs --ignore-hold $theirs
}

# has_newer_kernel DIRECTORY RUNNING STAT: succeeds if a newer kernel was installed since the boot. Debian writes
# /run/reboot-required only if unattended-upgrades is installed. A kernel that already existed at boot does not count,
# because the boot loader would skip it again.
has_newer_kernel() {
    newest=$(find "$1" -maxdepth 1 -name "vmlinuz-*-${2##*-}" 2> /dev/null | sort -V | tail -n 1)
    [ -n "$newest" ] && dpkg --compare-versions "${newest##*/vmlinuz-}" gt "$2" &&
        [ "$(stat -c %Z "$newest")" -gt "$(sed -n 's/^btime //p' "$3")" ]
}

# Lists pending updates and services that run outdated code. It changes nothing, takes no lock and has low priority.
look() {
    if [ -e /run/reboot-required ] || has_newer_kernel /boot "$(uname -r)" /proc/stat; then echo Outdated kernel; fi
    grep -lsE ' /usr/(bin|sbin|lib)/.* \(deleted\)$' /proc/[0-9]*/maps | while IFS=/ read -r _ _ process _; do
        sed -n 's|^.*:/system.slice/\([^/]*\)\.service.*|Outdated \1|p' "/proc/$process/cgroup" || true
    done | sort -u
    [ ! -e /var/lib/trivet/postgres/etcd.env ] || echo Member postgres
    upgrade nice -n 19 apt-get -s -o Debug::NoLocking=1
}

finish_interrupted() { [ -z "$(dpkg --audit)" ] || DEBIAN_FRONTEND=noninteractive dpkg --force-confold --configure -a || true; }

# Refreshes the package lists. It first completes an interrupted installation, which may have left Docker stopped and
# the Swarm unreachable.
refresh() {
    finish_interrupted
    apt-get update -qq -o DPkg::Lock::Timeout=300
}

download() {
    finish_interrupted
    upgrade apt-get -y -q --download-only --allow-change-held-packages -o DPkg::Lock::Timeout=300
}

# Installs the pending updates, and completes an interrupted installation.
install() {
    export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
    # APT clears the hold of each package that it installs. Save the holds in a file that survives a power failure.
    holds=/var/lib/trivet/holds
    [ -e $holds ] || { apt-mark showhold > $holds.new && mv $holds.new $holds; }
    trap finish EXIT
    # Ignore errors, because a newer version may fix a package that cannot be configured.
    dpkg --force-confold --configure -a || true
    upgrade apt-get -y -q --allow-change-held-packages -o Dpkg::Options::=--force-confold -o DPkg::Lock::Timeout=300
}

finish() {
    xargs -r apt-mark -qq hold < $holds
    rm $holds
    # The package scripts stop the database member. This file makes the agent start it again.
    mkdir -p /run/trivet
    touch /run/trivet/database.wanted
}
