# shellcheck shell=sh
# Runs on a host while an image comes to the estate's registry.

# How it ends; the program knows them as ImageScript.Status.
cut_off=90 no_room=91 not_built=92 not_pushed=93

# build SIZE MARK IMAGE FILE OPTIONS…: takes an archive of so many bytes and the mark, and makes IMAGE by its Dockerfile FILE, with OPTIONS of
# `docker build`. The rest of the input lasts for as long as somebody wants the image; with it goes all that was begun.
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
    # Debian 12's Docker has the newer builder inside, and asks for it to be named.
    export DOCKER_BUILDKIT=1 DOCKER_CONFIG="$work/docker"
    run with_variables docker build --progress plain --tag "$image" "$@" --file "$work/recipe/$file" "$work/context" || exit $not_built
    push "$image"
    # Older versions of Docker never throw any of it away.
    docker builder prune --force --keep-storage 10GB > /dev/null 2>&1 || true
}

# shellcheck source=/dev/null
with_variables() { [ ! -e "$work/variables" ] || . "$work/variables"; exec "$@"; }

run() { "$@" >&2 & job=$!; wait $job; }

push() {
    echo 'trivet: pushing' >&2
    run docker push "$1" || exit $not_pushed
}

# load IMAGE: takes what `docker save` gives of one image.
load() {
    loaded=$(docker load --quiet) || exit $no_room
    docker tag "${loaded##* }" "$1" || exit $no_room
    push "$1"
}
