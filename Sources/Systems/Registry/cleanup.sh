# shellcheck shell=bash
# Lists and removes the files of the estate's registry while it keeps serving. RegistryCleanup calls these functions.
# None of them writes any data, so they also work when the quota or the disk is full.

# within ROOT FUNCTION: calls FUNCTION in the registry's storage, unless nothing has been pushed yet. It runs as the
# registry's user, who could otherwise redirect root with a symlink.
within() {
    cd "$1" || exit
    local as_owner=()
    [ "$(id -u)" != 0 ] || as_owner=(setpriv --reuid "$(stat -c %u .)" --regid 65534 --clear-groups)
    LC_ALL=C exec "${as_owner[@]}" bash -euo pipefail -c "$(declare -f); enter; $2"
}

enter() {
    local found
    found=$(find . -maxdepth 3 -path ./docker/registry/v2)
    [ -n "$found" ] || exit 0
    cd -P docker/registry/v2 || exit
}

# files EXPRESSION…: runs find on all files of blobs and repositories.
files() {
    find . -ignore_readdir_race -mindepth 1 ! -regex '\./\(blobs\|repositories\)\(/.*\)?' -prune -o ! -type d "$@"
}

# Prints `file PATH CTIME SIZE` for each file, and `refers PATH DIGEST…` for each tag and manifest. Any read error
# fails the listing. Digests are found as text, which works for every manifest format.
list() {
    local all
    all=$(files -printf 'file %P %Cs %s\n')
    printf '%s\n' "$all"
    # shellcheck disable=SC2016
    printf '%s\n' "$all" | tags_and_manifests |
        xargs -r -d '\n' sh -c 'grep -aoHE "sha256:[0-9a-f]{64}" "$@" || [ $? = 1 ]' grep |
        awk -F : '$1 != last { last = $1; printf "\nrefers %s", $1 } { printf " %s", $3 } END { print "" }'
}

tags_and_manifests() {
    awk '{ count = split($2, part, "/"); digest = part[count - 1] }
        $2 ~ /\/_manifests\/tags\/[^\/]*\/current\/link$/ { print $2 }
        $2 ~ /\/_manifests\/revisions\// { manifests[digest] }
        $2 ~ /^blobs\// { blobs[$2] = digest }
        END { for (path in blobs) if (blobs[path] in manifests) print path }'
}

# Hides the files named on standard input from the registry.
set_aside() {
    while IFS= read -r file; do mv -T -- "$file" "$file.unused"; done
}

# Restores all files that were set aside, except those that a push has written again.
put_back() {
    files -name '*.unused' -print | while IFS= read -r aside; do
        if [ -s "${aside%.unused}" ]; then rm "$aside"; else mv -fT "$aside" "${aside%.unused}"; fi
    done
}

# Deletes the set-aside files named on standard input, and the directories that become empty.
delete() {
    local all
    all=$(cat)
    printf '%s\n' "$all" | sed 's/$/.unused/' | xargs -d '\n' rm -f --
    printf '%s\n' "$all" | sed 's|/[^/]*$||' | sort -u | xargs -d '\n' rmdir -p -- 2> /dev/null || true
}

# activity PORT SECONDS: waits for a moment at which this host's registry has no client. Prints what is still going on
# after SECONDS, or nothing.
activity() {
    local clients
    if [ "$(systemctl show --value -p SubState trivet-registry-copy.service 2> /dev/null)" = running ]; then
        echo 'the images are being copied to CephFS'
        return
    fi
    while true; do
        clients=$(ss -Htn state established state close-wait "sport = :$1")
        [ -n "$clients" ] || return 0
        [ $SECONDS -lt "$2" ] || break
        sleep 0.2
    done
    echo 'an image is being pushed or pulled'
}
