# shellcheck shell=sh
# Fills a new volume from a directory of the operator's. It is unpacked aside and gets its name when it is whole, so a volume that
# exists is never touched.

# send DIRECTORY COMMAND…: on the operator's machine, by a shell with `pipefail`.
send() {
    directory=$1
    shift
    tar -C "$directory" --numeric-owner --sparse --exclude=secrets.yaml.age --exclude=.gitkeep -cf - . | "$@"
}

# arrive ROOT ENGINE
arrive() {
    set -eu
    cd "$1"
    [ "$2" != ceph ] || mountpoint -q . || { echo "$1 is not mounted" >&2; exit 1; }
    mkdir -p -m 700 .making volumes
}

# unpack ROOT ENGINE VOLUME
unpack() {
    arrive "$1" "$2"
    for one in ".replacing/$3"/*; do
        [ -d "volumes/${one##*/}" ] || continue
        echo "the replacement of $3 was interrupted: repeat that command, or see \`trivet volume replace --help\`" >&2
        exit 1
    done
    rm -rf --one-file-system ".making/seed-$3"
    mkdir ".making/seed-$3"
    tar -C ".making/seed-$3" --numeric-owner -xpf - || { rm -rf --one-file-system ".making/seed-$3"; exit 1; }
}

# publish ROOT ENGINE VOLUME OWNER
publish() {
    arrive "$1" "$2"
    [ -z "$4" ] || chown -Rh "$4" ".making/seed-$3"
    sync -f .making
    [ -e "volumes/$3" ] || mv -nT ".making/seed-$3" "volumes/$3"
    rm -rf --one-file-system ".making/seed-$3"
}
