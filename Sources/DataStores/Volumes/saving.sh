# shellcheck shell=sh
# Backs up and restores volumes and the registry. This file is appended to volumes.sh, and is called in the same way.
: "${restic:?}" "${placing:?}" "${engine=}"

find_registry() {
    place=registry
    [ "$engine" = ceph ] || { cd /var/lib && place=docker-registry; } || exit 1
}

# Exits unless the restore fits, because a full file system would stop every service that writes to it.
need_room() {
    if [ -n "$path" ]; then
        all=$("$restic" ls --json --recursive "$snapshot" "/$top/$path") || exit
        size=$(printf '%s\n' "$all" | grep -o '"size":[0-9]*' | awk -F : '{ all += $2 } END { printf "%.0f", all }')
        # A single path needs twice its size, because it is copied into place.
        size=$((size * 2))
    else
        all=$("$restic" stats --json --mode restore-size "$snapshot") || exit
        size=${all#*'"total_size":'} size=${size%%[!0-9]*}
    fi
    [ $((size + size / 10)) -lt "$(df --output=avail -B1 "$aside" | tail -n 1)" ] || exit 92
}

# back_up PLACE FOLDER OPTIONS…: backs up FOLDER in the current directory, which corresponds to PLACE under the storage
# root. A repository inside it is excluded entry by entry, because it may be at the top level of a volume.
# Each line of $without is a further path to exclude.
back_up() {
    within=$1 folder=$2
    shift 2
    case ${TRIVET_REPOSITORY-}/ in "$within"/*)
        pattern=$(printf %s "$PWD/$folder${TRIVET_REPOSITORY#"$within"}" | sed 's/[][*?\]/\\&/g')
        for part in config data index keys locks snapshots; do set -- "$@" --exclude "$pattern/$part"; done ;;
    esac
    while IFS= read -r skipped; do
        [ -n "$skipped" ] || continue
        pattern=$(printf %s "$PWD/$folder/$skipped" | sed 's/[][*?\]/\\&/g')
        # Keep a directory itself, so that a restore recreates it with its owner and mode.
        [ ! -d "$folder/$skipped" ] || pattern="$pattern/*"
        set -- "$@" --exclude "$pattern"
    done << END
${without-}
END
    exec "$restic" backup --json "$@" -- "$folder"
}

# save_directory NAME HOST TAG WITHOUT: backs up a volume that is a plain directory.
save_directory() {
    without=${4-}
    [ -d "volumes/$1" ] || exit 84
    cd volumes && back_up "volumes/$1" "$1" --host "$2" --tag "$3"
}

# save_snapshot NAME HOST TAG WITHOUT: backs up a volume from a CephFS snapshot, for consistent files. Each backup
# has its own snapshot, because another host may have been given the same job while this one did not respond. The
# snapshot is always mounted at the same path, so that restic recognises unchanged files.
save_snapshot() {
    without=${4-}
    [ -d "volumes/$1" ] || exit 84
    now=$(date +%s) own="volumes/$1/.snap/trivet-backup-" saved="/run/trivet/saved/$1"
    # Remove snapshots that interrupted backups left more than two days ago.
    for old in "$own"*; do
        begun=${old#"$own"}
        case $begun in *[!0-9]*) continue ;; esac
        [ $((now - begun)) -lt 172800 ] || rmdir "$old"
    done
    mkdir "$own$now" || exit 1
    mkdir -p -m 700 "$saved/backup" && mount --bind "$own$now" "$saved/backup" &&
        (cd "$saved" && back_up "volumes/$1" backup --host "$2" --tag "$3")
    status=$?
    umount "$saved/backup"
    rmdir "$own$now"
    exit $status
}

# save_registry HOST TAG: backs up the registry, without unfinished uploads.
save_registry() {
    find_registry
    [ -d $place/docker ] || exit 84
    back_up registry $place --host "$1" --tag "$2" --exclude _uploads
}

# restore_volume NAME SNAPSHOT FOLDER PATH INTO DIRECTORY: restores into a staging directory, then moves the result into
# place.
restore_volume() {
    name=$1 snapshot=$2 top=$3 path=$4 into=$5
    [ -z "$path" ] || [ -d "volumes/$name" ] || exit 84
    [ -n "$path" ] || [ ! -e "volumes/$into" ] || exit 85
    mkdir -p -m 700 .making || exit 1
    aside=".making/restore-$name"
    rm -rf --one-file-system "$aside" && mkdir -m 700 "$aside" || exit 1
    need_room
    "$restic" restore "$snapshot" --target "$aside" ${path:+--include "/$top/$path"} || exit
    made="$PWD/$aside/$top${path:+/$path}"
    [ -e "$made" ] || exit 84
    if [ -n "$path" ]; then
        unshare --mount sh -c "$placing" trivet-file "$made" "volumes/$name" "$into" "$6" "${path##*/}"
    else
        mv -nT "$made" "volumes/$into"
    fi && rm -rf --one-file-system "$aside"
}

# restore_registry SNAPSHOT FOLDER: restores the registry only if it is empty, so that an old tag never replaces a newer
# one. Symlinks are not followed, because the registry's user can change its directory at any time.
restore_registry() {
    find_registry
    snapshot=$1 path=
    mount --bind "$place" "$place" && mount -o remount,bind,nosymfollow "$place" || exit 1
    [ ! -e "$place/docker" ] && [ ! -L "$place/docker" ] || exit 85
    aside="$place/.restoring"
    rm -rf --one-file-system "$aside" && mkdir "$aside" || exit 1
    need_room
    "$restic" restore "$1" --target "$aside" || exit
    # The registry's user has a different UID on each host.
    chown -R --reference="$place" "$aside/$2/docker" && mv -nT "$aside/$2/docker" "$place/docker" &&
        rm -rf --one-file-system "$aside"
}

# prove NAME TAG: tests a backup by restoring 200 random files and comparing those that have not been modified since.
prove() {
    name=$1 tag=$2 place=/var/lib/trivet/proof
    trap 'rm -rf "$place"' EXIT
    rm -rf "$place" && mkdir -m 700 "$place" || exit 1
    "$restic" cat config > /dev/null || exit 97
    "$restic" ls --long --tag "$tag" latest > "$place/listing" || exit
    grep '^-' "$place/listing" | shuf -n 200 > "$place/files" || exit 1
    [ -s "$place/files" ] || { echo 'the backup has no files'; exit 0; }
    # The path follows the time in each line. Escape its wildcard characters for --include.
    set --
    while IFS= read -r line; do
        path=/${line#*:*:[0-9][0-9] /}
        set -- "$@" --include "$(printf %s "$path" | sed 's/[][*?\]/\\&/g')"
    done < "$place/files"
    "$restic" restore --tag "$tag" latest --target "$place/all" "$@" || exit
    cd "$place/all"/* || exit 1
    seen=0 same=0 other=0
    find . -type f > "$place/files"
    while IFS= read -r file; do
        seen=$((seen + 1)) live="$OLDPWD/volumes/$name/$file"
        [ -f "$live" ] && [ "$(stat -c '%s %Y' "$file")" = "$(stat -c '%s %Y' "$live")" ] || continue
        if cmp -s "$file" "$live"; then same=$((same + 1)); else other=$((other + 1)); printf '%s differs\n' "$file"; fi
    done < "$place/files"
    echo "$seen files restored, $same identical to the current files"
    [ $seen -gt 0 ] && [ $other = 0 ] || exit 93
}
