# shellcheck shell=sh
# Sends files from the operator's machine to a staging directory. For a new volume, that directory is renamed when it is
# complete. Only `trivet volume-files` changes an existing volume.

# send DIRECTORY COMMAND…: pipes a tar archive of the paths on standard input into COMMAND. The paths have tar's escapes.
# Runs on the operator's machine, with `pipefail` set.
send() {
    tar -C "$1" --numeric-owner --sparse --exclude=secrets.yaml.age --exclude=.gitkeep --exclude=.git \
        --blocking-factor 128 --no-recursion -cf - -T - | { shift; "$@"; }
}

# arrive ROOT ENGINE: changes to the storage root, checks that CephFS is mounted, and creates the working directories.
arrive() {
    set -eu
    cd "$1"
    [ "$2" != ceph ] || mountpoint -q . || { echo "$1 is not mounted" >&2; exit 1; }
    mkdir -p -m 700 .making volumes
}

# stage ROOT ENGINE VOLUME: creates an empty staging directory, and sets `staging` to its path.
stage() {
    arrive "$1" "$2"
    for one in ".replacing/$3"/*; do
        [ -d "volumes/${one##*/}" ] || continue
        echo "the replacement of $3 was interrupted: repeat that command, or see \`trivet volume replace --help\`" >&2
        exit 1
    done
    staging=.making/seed-$3
    rm -rf --one-file-system "$staging"
    mkdir -m 755 "$staging"
}

# unpack ROOT ENGINE VOLUME: extracts a tar archive from standard input into the staging directory.
unpack() {
    stage "$@"
    TAR_OPTIONS=$RECORDS tar -C "$staging" --numeric-owner -xpf - || { rm -rf --one-file-system "$staging"; exit 1; }
}

# publish ROOT ENGINE VOLUME OWNER: renames the staging directory to the volume, unless the volume exists.
publish() {
    arrive "$1" "$2"
    [ -z "$4" ] || chown -Rh "$4" ".making/seed-$3"
    sync -f .making
    [ -e "volumes/$3" ] || mv -nT ".making/seed-$3" "volumes/$3"
    rm -rf --one-file-system ".making/seed-$3"
}
