# shellcheck shell=sh
# Removes the image copies that updates made in the estate's registry. The registry's own garbage collection would
# require stopping all pushes.

# tidy ROOT DIGEST…: removes all image copies older than a day, except those with the given digests.
tidy() {
    cd "$1/docker/registry/v2" 2> /dev/null || return 0
    shift
    mkdir -p gone aside
    for copy in repositories/trivet-copy/*; do
        case " $* " in *" sha256:${copy##*/} "*) continue ;; esac
        [ ! -d "$copy" ] || [ -n "$(find "$copy" -mtime -1 -print -quit)" ] || mv "$copy" "$(mktemp -d gone/XXXXXX)"
    done
    [ -n "$(ls gone)" ] || return 0
    # Move unused blobs aside, then scan again. A blob that a push has linked in between is restored. A later push finds
    # the blob missing and uploads it.
    used=$(linked repositories)
    for blob in $(linked gone); do
        case $used in *"$blob"*) ;; *) [ ! -d "$(place "$blob")" ] || mv -nT "$(place "$blob")" "aside/$blob" ;; esac
    done
    sleep 1
    used=$(linked repositories)
    for blob in $used; do [ ! -d "aside/$blob" ] || [ -d "$(place "$blob")" ] || mv -T "aside/$blob" "$(place "$blob")"; done
    rm -rf aside gone
}

# Prints the blobs referenced under a directory. Fails on any read error, so that no blob is mistaken for unused.
linked() {
    links=$(find "$1" -name link -path '*/sha256/*' -printf '%h\n') || return 1
    printf '%s\n' "$links" | sed 's|.*/||' | sort -u
}

place() { printf 'blobs/sha256/%.2s/%s\n' "$1" "$1"; }
