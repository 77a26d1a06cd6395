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

# make_scratch PATH: creates a private directory that is removed when the script ends.
make_scratch() {
    mkdir -m 700 "$1"
    scratch=$1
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
    make_scratch "$(mktemp -u "$(realpath "${TMPDIR:-/tmp}")/.trivet-transfer.XXXXXX")"
    enter
    if [ -d "$1" ]; then
        cd "$1" || exit 1
        set -- --transform "s,^\.,item,S" --exclude ".trivet-transfer.??????" .
    else
        cd "${1%/*}/" || exit 1
        set -- --transform "s,.*,item,S" --no-recursion --no-unquote "./${1##*/}"
    fi
    tar -cf - --blocking-factor 128 --sparse --numeric-owner --mode ug-s "$@" < /dev/null || {
        [ $? = 1 ] || exit 1
        echo trivet-changed >&2
    }
    : > "$scratch/complete"
    tar -cf - -C "$scratch" complete
}

# unpack PATH SCRATCH: receives the output of `pack` in a new directory, and renames it to the path once it is complete.
# The command JOB, which reads REQUEST, does all the work that concerns single files.
unpack() {
    enter
    make_scratch "$2"
    item=$scratch/item
    (
        cd "$scratch" || exit 1
        [ -z "$VOLUME" ] || umask 0
        export TAR_OPTIONS="$RECORDS"
        exec tar -xf - --ignore-zeros --no-same-owner --no-same-permissions --warning no-timestamp
    )
    [ -f "$scratch/complete" ] || fail "the source did not send all files"
    is_file "$item" || is_directory "$item" || fail "the source is no longer a file or directory"
    [ -n "$VOLUME" ] || chmod -R u+rwX "$item"
    printf %s "$REQUEST" | eval "$JOB"
    [ -z "$REPLACE" ] || return 0
    mv -nT "$item" "$1" || exists "$1"
    ! exists "$item" || fail "$1 was created during the copy, and was not replaced"
}
