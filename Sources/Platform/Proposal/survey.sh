# shellcheck shell=sh
# Describes a server for `trivet init`, and changes nothing. This file follows ceph.sh and ceph-file.sh. Each output line
# is a topic and its fields as NAME=VALUE, separated by tabs.
PATH=$PATH:/usr/sbin:/sbin

report() { (IFS=$(printf '\t') && printf '%s\n' "$*"); }
fields() { awk -v 'OFS=\t' "$@"; }

# Prints SSH_CONNECTION from the environment of an ancestor, because sudo removes the variable.
connection() {
    process=$$
    while [ "${process:-0}" -gt 1 ]; do
        tr '\0' '\n' < "/proc/$process/environ" |
            fields 'sub(/^SSH_CONNECTION=/, "") { print "connection", "client=" $1, "server=" $3, "port=" $4 }' | grep . && return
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
        if is_ephemeral "$name"; then state=ephemeral
        elif [ "$readonly$removable" != 00 ]; then state=readOnlyOrRemovable
        elif [ -n "$found" ]; then state=used
        else state=empty; fi
        [ "$type" = disk ] || [ $state = empty ] || continue
        report device "state=$state" "bytes=$size" "path=$(lasting_name "$name")" "contents=$found"
    done
}

survey() {
    # A new server's networks and disks may not be set up yet.
    [ ! -d /run/cloud-init ] || [ -e /run/cloud-init/result.json ] || timeout 40 cloud-init status --wait > /dev/null
    # shellcheck disable=SC1091 # the server's own file
    (. /etc/os-release && report system "id=${ID:-}" "release=${VERSION_CODENAME:-}" "name=${PRETTY_NAME:-}")
    report machine "hostname=$(cat /proc/sys/kernel/hostname)" "processor=$(dpkg --print-architecture)" "room=$(room)"
    fields '$1 == "MemTotal:" { print "machine", "kilobytes=" $2 }' /proc/meminfo
    connection
    ip -4 -o address show scope global | fields '{ print "address", "interface=" $2, "range=" $4 }'
    ip -o -details link show | fields '/ (wireguard|tun) / { sub(/[@:].*/, "", $2); print "tunnel", "interface=" $2 }'
    ip -4 -o route show table all type unicast |
        fields '{ for (i = 2; i < NF; i++) if ($i == "dev") print "route", "interface=" $(i + 1), "range=" $1 }'
    fields '{ print "key", "text=" $2 }' /etc/ssh/ssh_host_*_key.pub
    [ ! -e /etc/trivet/agent.json ] || report estate
    devices
    true
} 2> /dev/null

# keys_at PORT ADDRESS…: prints the SSH host keys that respond at each address.
keys_at() {
    port=$1
    shift
    ssh-keyscan -T 3 -p "$port" "$@" 2> /dev/null |
        fields '!/^#/ { gsub(/^\[|\]:.*/, "", $1); print "key", "address=" $1, "text=" $3 }'
}
