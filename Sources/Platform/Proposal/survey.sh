# shellcheck shell=sh
# Describes a server for `trivet init`, and changes nothing. This file follows ceph.sh and ceph-file.sh. Each output line
# starts with its topic.
PATH=$PATH:/usr/sbin:/sbin

# Prints SSH_CONNECTION from the environment of an ancestor, because sudo removes the variable.
connection() {
    process=$$
    while [ "${process:-0}" -gt 1 ]; do
        tr '\0' '\n' < "/proc/$process/environ" | sed -n 's/^SSH_CONNECTION=/connection /p' | grep . && return
        process=$(awk '$1 == "PPid:" { print $2 }' "/proc/$process/status")
    done
}

# Prints a name of a device that stays the same after a reboot, if it has one.
lasting_name() {
    for name in /dev/disk/by-id/* /dev/disk/by-partuuid/*; do
        [ "$(readlink -e "$name")" != "$(readlink -e "$1")" ] || { echo "$name"; return; }
    done
    echo "$1"
}

# Whether a provider erases the device when the server stops, as with the local disks of Amazon, Azure and Google.
is_ephemeral() {
    disk=$(lsblk -nrspo TYPE,NAME "$1" | awk '$1 == "disk" { print $2; exit }')
    lsblk -dno MODEL "$disk" | tr _ ' ' | grep -qiE 'Instance Storage|NVMe Direct Disk|EphemeralDisk|^nvme card[0-9]* *$' && return
    for link in /dev/disk/azure/resource /dev/disk/cloud/azure_resource /dev/disk/by-id/google-local-*; do
        [ "$(readlink -e "$link")" != "$disk" ] || return 0
    done
    # Amazon's Xen servers have no model name, and only the metadata tells their instance store from lasting disks.
    case $disk in /dev/xvd*) grep -qs '^ec2' /sys/hypervisor/uuid ;; *) false ;; esac
}

# Prints each empty device, and each other disk with the reason why Ceph cannot have it. The system disk is left out.
devices() {
    lsblk -nrbpo TYPE,RO,RM,SIZE,NAME | sort -u | while read -r type readonly removable size name; do
        case $type in disk | part | lvm) ;; *) continue ;; esac
        case $name in /dev/zram* | /dev/nbd*) continue ;; esac
        [ -b "$name" ] || continue
        found=$(contents "$name" | paste -sd, | sed 's/,/, /g')
        case "$found," in *'mounted at /,'*) continue ;; esac
        if is_ephemeral "$name"; then reason='may be erased when the server stops'
        elif [ "$readonly$removable" != 00 ]; then reason='is read-only or removable'
        elif [ -n "$found" ]; then reason="is not empty ($found)"
        else echo "device $size $(lasting_name "$name")"; continue; fi
        [ "$type" != disk ] || echo "skipped $size $(lasting_name "$name") $reason"
    done
}

survey() {
    # A new server's networks and disks may not be set up yet.
    [ ! -d /run/cloud-init ] || [ -e /run/cloud-init/result.json ] || timeout 40 cloud-init status --wait > /dev/null
    # shellcheck disable=SC1091 # the server's own file
    (. /etc/os-release && printf 'system %s %s\nname %s\n' "${ID:-}" "${VERSION_CODENAME:-}" "${PRETTY_NAME:-}")
    echo "hostname $(cat /proc/sys/kernel/hostname)"
    echo "processor $(dpkg --print-architecture)"
    awk '$1 == "MemTotal:" { print "memory", $2 }' /proc/meminfo
    echo "room $(room)"
    connection
    ip -4 -o address show scope global | awk '{ print "address", $2, $4 }'
    ip -o -details link show | awk '/ (wireguard|tun) / { sub(/[@:].*/, "", $2); print "tunnel", $2 }'
    ip -4 -o route show table all type unicast | awk '{ for (i = 2; i < NF; i++) if ($i == "dev") print "route", $(i + 1), $1 }'
    awk '{ print "key", $2 }' /etc/ssh/ssh_host_*_key.pub
    [ ! -e /etc/trivet/agent.json ] || echo 'estate yes'
    devices
    true
} 2> /dev/null

# keys_at PORT ADDRESS…: prints the SSH host keys that respond at each address.
keys_at() {
    port=$1
    shift
    ssh-keyscan -T 3 -p "$port" "$@" 2> /dev/null | awk '!/^#/ { gsub(/^\[|\]:.*/, "", $1); print $1, $3 }'
}
