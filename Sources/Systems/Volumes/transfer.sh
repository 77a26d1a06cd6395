# shellcheck shell=sh
# A copy into a volume: rsync sends at the source and receives on a host that has the volume. Names in capitals are given by the caller.

# How it ends when it has not begun; the program knows them as VolumeTransfer's statuses.
no_rsync=87 busy=88 no_source=89 too_late=90

need_rsync() { command -v rsync > /dev/null || exit $no_rsync; }

# sparse_option DIRECTORY: prints the option that its files need. The receiver may use --sparse in any case.
sparse_option() { if sh -c "$NO_HOLES" "$1" < /dev/null; then echo --no-sparse; else echo --sparse; fi; }

# list DIRECTORY: its contents become the input, as rsync reads a list. The owner and the mode of a volume's own directory let its service in:
# sent with the source's, they would lock out the service of a volume that is in use.
list() {
    list=$(mktemp) &&
        (cd "$1" && find . -mindepth 1 -maxdepth 1 ! -name .trivet-copy ! -name .trivet-partial -print0) > "$list" &&
        exec < "$list" && rm "$list" || { rm -f "$list"; exit 1; }
}

# within DIRECTORY WORDS…: from a directory of the very host that has the volume.
within() {
    need_rsync
    [ -d "$1" ] || exit $no_source
    [ -n "$NEW" ] || list "$1"
    sparse=$(sparse_option "$1")
    shift
    receive "$sparse" "$@"
}

# send DIRECTORY WORDS…: at the source. Input and output lead to `take`, what it says goes to its error output.
send() {
    need_rsync
    [ -d "$1" ] || exit $no_source
    exec 3<&0 4>&1 1>&2
    [ -n "$NEW" ] || list "$1"
    sparse=$(sparse_option "$1")
    shift
    exec rsync "$sparse" "$@"
}

# On the host, as root. It takes no word from the source but those that such a copy needs, and no path at all.
take() {
    need_rsync
    IFS= read -r words || exit 1
    set -f
    set --
    bad=
    for word in $words; do
        case $word in
            rsync) ;;
            --delete) [ -n "$EXACT" ] || bad=$word; set -- "$@" "$word" ;;
            trivet-target/) set -- "$@" ./ ;;
            .|--server|--numeric-ids|--log-format=%i|--partial-dir|.trivet-partial|--temp-dir|.trivet-copy) set -- "$@" "$word" ;;
            -[!-]*e.*)
                case ${word%%e.*} in -*[!lHogDtpAXrcS]*) bad=$word ;; esac
                case ${word#*e.} in *[!A-Za-z]*) bad=$word ;; esac
                set -- "$@" "$word" ;;
            *) bad=$word ;;
        esac
    done
    [ -z "$bad" ] || { printf '%s\n' "the source asks for $bad, which no copy needs" >&2; exit 1; }
    receive "$@"
}

# receive WORDS…: the volume PLACE is mounted for rsync alone: as long as that lives the agent sees the volume in use, whoever has died. That
# the agent holds it for a copy (TRACE in HELD) is looked at once it is mounted, since from then on it stays held. What a copy that was
# killed has left in its scratch directory is nobody's file.
receive() {
    mkdir -p /run/trivet
    exec 9> "$LOCK"
    flock -w 100 9 || exit $busy
    watch
    # Except with ceph-fuse, the sparse mode costs little and saves the room of preallocated files.
    findmnt -no FSTYPE -T "$PLACE" | grep -q '^fuse' || set -- "$@" --sparse
    # shellcheck disable=SC2016 # the shell in there expands it
    exec unshare -m sh -c 'mount --bind "$0" "$0" && cd "$0" || exit 1
        grep -qF "$1" "$2" || exit "$3"; shift 3
        rm -rf .trivet-copy && mkdir -m 700 .trivet-copy && exec rsync "$@"' \
        "$PLACE" "$TRACE" "$HELD" $too_late "$@"
}

# Ends the copy when its operator has not touched LEASE for PATIENCE seconds: a connection that broke stays open at this end for hours, and
# with it the volume would stay taken.
watch() {
    : > "$LEASE"
    pause=$((PATIENCE / 16))
    (
        while sleep $((pause > 0 ? pause : 1)) && [ -d /proc/$$ ]; do
            age=$(($(date +%s) - $(stat -c %Y "$LEASE" || echo 0)))
            [ "$age" -lt "$PATIENCE" ] || { kill $$; break; }
        done
        rm -f "$LEASE"
    ) 9>&- < /dev/null > /dev/null 2>&1 &
}

# between SENDER TAKER: leads each one's output to the other; on the operator's machine.
between() {
    place=$(mktemp -d) || exit 1
    trap 'rm -rf "$place"' EXIT
    trap 'exit 130' INT TERM HUP
    mkfifo "$place/back" || exit 1
    { eval "$1"; echo $? > "$place/status"; } < "$place/back" | eval "$2" > "$place/back"
    received=$?
    sent=$(cat "$place/status")
    case $received in "$no_rsync" | "$busy" | "$too_late") exit $received ;; esac
    [ "$sent" = 0 ] || exit "$sent"
    exit $received
}

# tidy VOLUME: when all is there, what copies leave behind goes, and the time of the directory stays.
tidy() {
    cd "$1" || exit 1
    time=$(stat -c %y .)
    rm -rf .trivet-copy
    find . -type d -name .trivet-partial -prune -exec rm -rf {} +
    touch -d "$time" .
}
