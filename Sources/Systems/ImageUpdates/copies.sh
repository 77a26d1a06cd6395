# shellcheck shell=sh
# Removes the copies that updates made in the estate's registry. The registry's own collection needs all pushes stopped.

# tidy ROOT DIGEST…: all copies that are older than a day, but those of these digests.
tidy() {
    cd "$1/docker/registry/v2" 2> /dev/null || return 0
    shift
    mkdir -p gone aside
    for copy in repositories/trivet-copy/*; do
        case " $* " in *" sha256:${copy##*/} "*) continue ;; esac
        [ ! -d "$copy" ] || [ -n "$(find "$copy" -mtime -1 -print -quit)" ] || mv "$copy" "$(mktemp -d gone/XXXXXX)"
    done
    [ -n "$(ls gone)" ] || return 0
    # A push that links a blob between the two looks gets it back; a later one finds it missing, and sends it.
    used=$(linked repositories)
    for blob in $(linked gone); do
        case $used in *"$blob"*) ;; *) [ ! -d "$(place "$blob")" ] || mv -nT "$(place "$blob")" "aside/$blob" ;; esac
    done
    sleep 1
    used=$(linked repositories)
    for blob in $used; do [ ! -d "aside/$blob" ] || [ -d "$(place "$blob")" ] || mv -T "aside/$blob" "$(place "$blob")"; done
    rm -rf aside gone
}

# Fails when a part cannot be read, so that nothing is taken for unused.
linked() {
    links=$(find "$1" -name link -path '*/sha256/*' -printf '%h\n') || return 1
    printf '%s\n' "$links" | sed 's|.*/||' | sort -u
}

place() { printf 'blobs/sha256/%.2s/%s\n' "$1" "$1"; }
