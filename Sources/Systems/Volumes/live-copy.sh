# shellcheck shell=sh
# Copies a file or directory into or out of a volume that is in use. `pack` runs at one end, and `unpack` at the other.
# Paths start with / or ./, so no program mistakes them for options. The caller sets the upper-case variables.
# See docs/internals/files.md, "Uploads and downloads".

export LC_ALL=C
unset TAR_OPTIONS

fail() { printf "%s\n" "$1" >&2; exit 1; }
exists() { [ -e "$1" ] || [ -L "$1" ]; }
is_directory() { [ -d "$1" ] && [ ! -L "$1" ]; }
is_file() { [ -f "$1" ] && [ ! -L "$1" ]; }

# Enters VOLUME, if this end has one. The kernel then follows no link in it, even one that a container creates during
# the copy. The mount covers all volumes, because a mount of one would keep its service from moving to another host.
enter() {
    [ -n "$VOLUME" ] || return 0
    mount -n -o bind,nosymfollow,nodev,nosuid "${VOLUME%/*}" "${VOLUME%/*}"
    findmnt -no VFS-OPTIONS "${VOLUME%/*}" | grep -q nosymfollow || fail "the kernel lacks the mount option nosymfollow"
    cd "$VOLUME" || exit 1
}

# make_scratch DIRECTORY: creates a private directory that is removed when the script ends.
make_scratch() {
    scratch=$(mktemp -d "$1/.trivet-transfer.XXXXXX")
    trap remove_scratch EXIT
    trap "exit 130" INT TERM HUP PIPE
}

remove_scratch() { rm -rf "$scratch" 2> /dev/null || { chmod -R u+rwX "$scratch"; rm -rf "$scratch"; }; }

# has_link PATH: whether the path is a link or, in a volume, leads through one.
has_link() { [ -L "$1" ] || { [ -n "$VOLUME" ] && [ "$1" != . ] && has_link "${1%/*}"; }; }

# kinds PATH…: prints one LiveCopy.Kind for each path.
kinds() {
    enter
    for path; do
        if has_link "$path"; then echo link
        elif [ -d "$path" ]; then echo directory
        elif [ -f "$path" ]; then echo file
        elif [ -e "$path" ]; then echo special
        else echo missing
        fi
    done
}

# pack PATH: prints an archive in which the path is called `item`. A second archive with the file `complete` follows on
# success, because tar accepts an archive that was cut off between two files.
pack() {
    make_scratch "$(realpath "${TMPDIR:-/tmp}")"
    enter
    if [ -d "$1" ]; then
        cd "$1" || exit 1
        set -- --transform "s,^\.,item,S" --exclude ".trivet-transfer.??????" .
    else
        cd "${1%/*}/" || exit 1
        set -- --transform "s,.*,item,S" --no-recursion --no-unquote "./${1##*/}"
    fi
    tar -cf - --sparse --numeric-owner --mode ug-s "$@" < /dev/null || {
        [ $? = 1 ] || exit 1
        echo trivet-changed >&2
    }
    : > "$scratch/complete"
    tar -cf - -C "$scratch" complete
}

# unpack PATH: receives the output of `pack` next to the path, and renames it once it is complete.
unpack() {
    enter
    if is_directory "$1"; then make_scratch "$1"; else make_scratch "${1%/*}"; fi
    item=$scratch/item
    (
        cd "$scratch" || exit 1
        [ -z "$VOLUME" ] || umask 0
        exec tar -xf - --ignore-zeros --no-same-owner --no-same-permissions --warning no-timestamp \
            --checkpoint=100 --checkpoint-action "echo=trivet-records %u"
    )
    [ -f "$scratch/complete" ] || fail "the source did not send all files"
    is_file "$item" || is_directory "$item" || fail "the source is no longer a file or directory"
    [ -n "$VOLUME" ] || confine
    find "$item" ! -type f ! -type d ! -type l -printf "left out the special file %P\n" -delete >&2
    [ -z "$VOLUME$REPLACE" ] || find "$item" -type f -exec sync {} +
    total=$(find "$item" -type f -printf "%s\n" | awk '{ sum += $1 } END { printf "%d %.0f", NR, sum }')
    if [ -n "$REPLACE" ]; then
        merge check_kinds "$item" "$1"
        merge replace "$item" "$1"
    else
        set_owner "$item" "$1"
        mv -nT "$item" "$1" || exists "$1"
        ! exists "$item" || fail "$1 was created during the copy, and was not replaced"
    fi
    echo "trivet-copied $total" >&2
}

# Makes a download readable, and removes the links that could lead out of it. A target may have `..` only at its start,
# because a `..` that follows another link can lead anywhere.
confine() {
    chmod -R u+rwX "$item"
    find "$item" -type l -exec sh -ec '
        for link; do
            target=$(readlink "$link")/ rest=${link#"$0"/}
            while [ "${target#../}" != "$target" ] && [ "${rest#*/}" != "$rest" ]; do
                target=${target#../} rest=${rest#*/}
            done
            case $target in /* | ../* | */../*)
                printf "left out the link %s, which could lead out of the copy\n" "${link#"$0"/}" >&2
                rm "$link"
            esac
        done' "$item" {} +
}

# merge ACTION NEW OLD: descends into the directories that both trees have, and runs the action on all other new entries.
merge() {
    if is_directory "$2" && is_directory "$3"; then
        for entry in "$2"/* "$2"/.[!.]* "$2"/..?*; do
            if exists "$entry"; then merge "$1" "$entry" "$3/${entry##*/}"; fi
        done
    else
        "$@"
    fi
}

check_kinds() {
    exists "$2" || return 0
    if is_directory "$1" || is_directory "$2"; then fail "$2 is a directory at only one end, so nothing was replaced"; fi
}

replace() {
    set_owner "$1" "$2"
    if is_file "$1" && is_file "$2"; then chmod "$(stat -c %a "$2")" "$1"; chmod ug-s "$1"; fi
    mv -fT "$1" "$2"
}

# set_owner NEW PATH: gives an upload to OWNER, or else to the owner of the file that it replaces or of its directory.
set_owner() {
    [ -n "$VOLUME" ] || return 0
    if is_file "$2"; then model=$2; else model=${2%/*}; fi
    inherited=$(stat -c %u:%g "$model")
    case $OWNER in
        "") chown -hR "$inherited" "$1" ;;
        *:*) chown -hR "$OWNER" "$1" ;;
        *) chown -hR "$OWNER:${inherited#*:}" "$1" ;;
    esac
}
