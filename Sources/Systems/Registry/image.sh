# shellcheck shell=sh
# Builds or loads an image on a host and pushes it to the estate's registry. This file follows builder.sh.

# Exit statuses. They must match ImageScript.Status.
cut_off=90 no_room=91 not_built=92 not_pushed=93

# build SIZE MARK IMAGE FILE OPTIONS…: reads an archive of SIZE bytes followed by MARK, and builds IMAGE from the
# Dockerfile FILE with the `docker build` OPTIONS. Closing standard input cancels the build and cleans up.
build() {
    size=$1 mark=$2 image=$3 file=$4
    shift 4
    exec 3<&0 < /dev/null
    work=$(mktemp -d /var/tmp/trivet-image.XXXXXX) || exit $no_room
    job='' watch=''
    trap 'kill $watch 2> /dev/null; rm -rf "$work"' EXIT
    trap '[ -z "$job" ] || { kill $job; wait $job; } 2> /dev/null; exit $cut_off' HUP INT TERM
    head -c "$size" <&3 | tar -x --no-same-owner -C "$work" || exit $no_room
    read -r end <&3 && [ "$end" = "$mark" ] || exit $cut_off
    (cat <&3; kill $$) > /dev/null 2>&1 &
    watch=$!
    # Docker on Debian 12 includes BuildKit, but it must be enabled explicitly.
    export DOCKER_BUILDKIT=1 DOCKER_CONFIG="$work/docker"
    cd "$work" || exit $no_room
    # shellcheck disable=SC2154 # builder.sh sets it
    exec 8> "$builder_lock"
    flock -n 8 || { echo 'waiting for another build on this host' >&2; run flock 8; }
    trap 'kill $watch 2> /dev/null; stop_builder; rm -rf "$work"' EXIT
    start_builder "${image%%/*}" || exit $not_built
    [ -n "${GROUP:-}" ] && lower_priority && set -- --cgroup-parent "/$GROUP" "$@"
    run with_variables docker build --progress plain --tag "$image" "$@" --file "$work/recipe/$file" "$work/context" || exit $not_built
    push "$image"
    # Only the cache is of use to the next build, and Docker would let it grow without limit.
    { docker image rm "$image"; docker builder prune --force --keep-storage 10GB; } > /dev/null 2>&1 || true
}

# Prepares the control group GROUP, in which a build's commands get a tenth of the CPU weight of the host's services.
lower_priority() {
    [ -e /sys/fs/cgroup/cgroup.controllers ] \
        && { mkdir -p "/sys/fs/cgroup/$GROUP" && echo 10 > "/sys/fs/cgroup/$GROUP/cpu.weight"; } 2> /dev/null
}

# shellcheck source=/dev/null
with_variables() { [ ! -e "$work/variables" ] || . "$work/variables"; exec "$@"; }

run() { "$@" >&2 & job=$!; wait $job; }

push() {
    echo 'trivet: pushing' >&2
    run docker push "$1" || exit $not_pushed
}

# load IMAGE: reads the `docker save` output of one image and pushes it as IMAGE.
load() {
    loaded=$(docker load --quiet) || exit $no_room
    docker tag "${loaded##* }" "$1" || exit $no_room
    push "$1"
}
