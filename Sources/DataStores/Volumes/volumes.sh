# shellcheck shell=sh
# Creates, renames and removes volumes and snapshots. Each function is called through `arrive` or `keep`, which change
# to the storage root and verify its file system. All paths are relative, so nothing is written below a mount point that
# lost its mount.
# VolumeScripts.Refusal explains the exit codes from 81 on.
: "${file_system:?}"

# arrive ROOT ENGINE FUNCTION ARGUMENTS…: calls FUNCTION in ROOT after checking the file system type. Type c36400 is the
# kernel's CephFS client, and 65735546 is any FUSE file system.
arrive() {
    cd -- "$1" 2>/dev/null || exit 81
    engine=$2
    case $(stat -f -c %t .) in
        c36400) found=ceph ;;
        65735546) found=$engine ;;
        *) found=directory ;;
    esac
    [ "$found" = "$engine" ] || exit 82
    if [ ! -d volumes ]; then
        [ "$engine" = ceph ] || exit 83
        mkdir -m 700 volumes 2>/dev/null || [ -d volumes ] || exit 83
    fi
    shift 2
    "$@"
}

# keep ROOT ENGINE FUNCTION ARGUMENTS…: calls FUNCTION on a temporary CephFS mount that may change quotas and snapshots.
# It uses the same kind of client (kernel or FUSE) as the host's mount.
keep() {
    place=/run/trivet/keeper
    mkdir -p -m 700 "$place" || exit 81
    kind=$(stat -f -c %t -- "$1")
    case $kind in
        c36400|00c36400)
            options=name=trivet-keeper,fs=$file_system,ms_mode=prefer-crc,mount_timeout=30,osdkeepalive=1,noshare
            mount -t ceph :/ "$place" -o "$options" || exit 82 ;;
        65735546)
            ceph-fuse -f --id trivet-keeper --client_fs "$file_system" "$place" > /dev/null 2>&1 &
            while [ "$(stat -f -c %t "$place")" != $kind ]; do kill -0 $! 2> /dev/null || exit 82; sleep 0.05; done ;;
        *) exit 82 ;;
    esac
    trap 'cd /; umount "$place"; wait' EXIT
    cd "$place" && [ -d volumes ] || exit 83
    engine=$2
    shift 2
    "$@"
}

has_volume() { [ -d "volumes/$1" ] || exit 84; }

has_files() { [ -n "$(find "volumes/$1" -mindepth 1 -maxdepth 1 -print -quit)" ]; }

# make_volume NAME QUOTA: creates the volume in a staging directory first, so that it never exists without its quota.
make_volume() {
    [ -d "volumes/$1" ] && exit 0
    # Refuse if an interrupted replacement has left the volume's files under another name.
    for one in ".replacing/$1"/*; do [ ! -d "volumes/${one##*/}" ] || { echo "${one##*/}" >&2; is_aside=yes; }; done
    [ -z "${is_aside-}" ] || exit 87
    mkdir -p -m 700 .making || exit 1
    mkdir -m 755 ".making/$1" 2>/dev/null || [ -d ".making/$1" ] || exit 1
    if [ -n "$2" ] && [ "$engine" = ceph ]; then
        setfattr -n ceph.quota.max_bytes -v "$2" ".making/$1" || exit 86
    fi
    mv -nT ".making/$1" "volumes/$1" 2>/dev/null
    [ -d "volumes/$1" ]
}

# Prints `BYTES<tab>volumes/NAME/` for each volume in a plain directory.
measure() {
    for place in volumes/*/; do [ ! -d "$place" ] || nice -n 15 du -s -x -B1 "$place" 2>/dev/null || true; done
}

# set_quota DIRECTORY BYTES: sets the CephFS quota of a directory.
set_quota() {
    [ -d "$1" ] || exit 84
    setfattr -n ceph.quota.max_bytes -v "$2" "$1" || exit 86
}

# remove_volume NAME SECONDS: moves the volume to the trash, if it exists, and prints the timestamp in its new name.
remove_volume() {
    [ -d "volumes/$1" ] || exit 0
    rm -rf ".replacing/$1"
    mkdir -p -m 700 .trash || exit 1
    at=$2
    while [ -e ".trash/$1@$at" ]; do at=$((at + 1)); done
    mv -T "volumes/$1" ".trash/$1@$at" && echo "$at"
}

# replace_volume NAME OTHER ASIDE: renames NAME to ASIDE and OTHER to NAME. If interrupted, it can be run again.
# Meanwhile .replacing/NAME keeps make_volume from making an empty volume.
replace_volume() {
    [ -d "volumes/$2" ] || exit 84
    [ ! -e "volumes/$3" ] || exit 85
    mkdir -p ".replacing/$1/$2" ".replacing/$1/$3" || exit 1
    [ ! -d "volumes/$1" ] || mv -T "volumes/$1" "volumes/$3" || exit 1
    mv -T "volumes/$2" "volumes/$1" || { [ ! -d "volumes/$3" ] || mv -T "volumes/$3" "volumes/$1"; exit 1; }
    rm -rf ".replacing/$1" || true
}

# Moves removed volumes from .bin, which older (format 1) hosts used, to .trash.
migrate_trash() {
    mkdir -p -m 700 .trash
    for one in .bin/*@*; do [ ! -d "$one" ] || mv -nT "$one" ".trash/${one#.bin/}"; done
    rmdir .bin 2>/dev/null || true
}

# restore_removed NAME SECONDS: moves a volume back from the trash.
restore_removed() {
    [ -d ".trash/$1@$2" ] || exit 84
    [ ! -e "volumes/$1" ] || exit 85
    mv -nT ".trash/$1@$2" "volumes/$1"
}

# purge NAME@SECONDS: deletes a volume from the trash. Its snapshots go first, because they prevent the deletion.
purge() {
    [ -d ".trash/$1" ] || exit 0
    if [ "$engine" = ceph ]; then
        for one in ".trash/$1/.snap"/[!_]*; do [ ! -d "$one" ] || rmdir "$one" || exit 1; done
    fi
    rm -rf --one-file-system ".trash/$1"
}

# make_snapshot NAME SNAPSHOT: creates a CephFS snapshot of a volume.
make_snapshot() {
    [ -d "volumes/$1" ] || exit 84
    [ ! -e "volumes/$1/.snap/$2" ] || exit 85
    mkdir "volumes/$1/.snap/$2"
}

# freeze NAME…: creates the snapshots that the next backups of these volumes read, as close together as possible.
freeze() {
    for name; do
        for unused in "volumes/$name/.snap/trivet-frozen-"*; do [ ! -d "$unused" ] || rmdir "$unused"; done
    done
    now=$(date +%s)
    for name; do
        shift
        set -- "$@" "volumes/$name/.snap/trivet-frozen-$now"
    done
    mkdir "$@"
}

# remove_snapshot NAME SNAPSHOT: deletes a CephFS snapshot of a volume.
remove_snapshot() {
    [ -d "volumes/$1/.snap/$2" ] || exit 84
    rmdir "volumes/$1/.snap/$2"
}

# claim_frozen NAME SNAPSHOT: renames the snapshot that `freeze` has made to SNAPSHOT, and prints its time. It fails if
# there is none from the last twelve hours. Only one job can rename it, so no other job removes it while it is read.
claim_frozen() {
    for frozen in "volumes/$1/.snap/trivet-frozen-"*; do
        made=${frozen##*-}
        case $made in *[!0-9]*) continue ;; esac
        if [ $(($(date +%s) - made)) -lt 43200 ] && mv -T "$frozen" "$2"; then echo "$made" && return 0; fi
        rmdir "$frozen"
    done
    return 1
}

# save_snapshot NAME PLACE RESTIC…: runs `restic backup` with a CephFS snapshot of a volume mounted at PLACE. Each backup
# has its own snapshot, because another host may have been given the same job while this one did not respond.
save_snapshot() {
    [ -d "volumes/$1" ] || exit 84
    now=$(date +%s) own="volumes/$1/.snap/trivet-backup-" saved=$2
    # Remove snapshots that interrupted backups left more than two days ago.
    for old in "$own"*; do
        begun=${old#"$own"}
        case $begun in *[!0-9]*) continue ;; esac
        [ $((now - begun)) -lt 172800 ] || rmdir "$old"
    done
    moment=$(claim_frozen "$1" "$own$now") || { moment=$now && mkdir "$own$now"; } || exit 1
    echo "moment: $moment"
    shift 2
    # shellcheck disable=SC2174 # only the mount point needs the mode
    mkdir -p -m 700 "$saved" && mount --bind "$own$now" "$saved" && "$@" --time "$(date -u -d "@$moment" '+%F %T')"
    status=$?
    umount "$saved"
    rmdir "$own$now"
    exit $status
}
