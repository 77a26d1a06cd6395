# Functions that the drills of the release share. Each drill has its own lab, and removes it when it has passed.
# shellcheck shell=bash
set -euo pipefail
project=$(cd "$(dirname "$0")/../.." && pwd)
binary=${TRIVET_BINARY:?set TRIVET_BINARY to the program that scripts/build prints}
lab=test-release
place=/var/lib/trivet/lab/$lab
signer=drill@example.org
request="curl --silent --show-error --fail --max-time 20 --header 'Host: hello.example' http://localhost"
example=$project/examples/one-host
export TRIVET_ESTATE=$place/estate/trivet.yaml TRIVET_KEY=$place/age.key NO_COLOR=1

say() { echo "drill: $* ($SECONDS s)"; }
fail() {
  echo "drill: failed: $*" >&2
  exit 1
}
trivet() { "$binary" "$@"; }
remove_lab() { [ ! -d $place ] || trivet lab down --name $lab; }

# create_lab OPTIONS…
create_lab() {
  remove_lab
  trivet lab up --name $lab "$@"
}

# on HOST SCRIPT: runs a script as root on a host of the lab.
on() { trivet lab shell --name $lab "$1" -- bash -euo pipefail -c "$2"; }

# address HOST: prints the address at which visitors reach a host.
address() {
  trivet lab status --name $lab --format json \
    | python3 -c 'import json, sys; print(*(h["outside"] for h in json.load(sys.stdin) if h["host"] == sys.argv[1]))' "$1"
}

# expect TEXT COMMAND…: fails unless the command succeeds and prints the text.
expect() {
  local output
  output=$("${@:2}" 2>&1) || fail "${*:2} ended with code $?: $output"
  [[ $output == *"$1"* ]] || fail "${*:2} does not print \"$1\": $output"
}

# eventually SECONDS TEXT COMMAND…: like expect, but repeats the command for some time.
eventually() {
  local end=$((SECONDS + $1))
  until (expect "${@:2}") 2> /dev/null || ((SECONDS > end)); do sleep 2; done
  expect "${@:2}"
}

# page HOST [PATH]: requests a page of the example from a host's edge. Without HTTPS, its port is closed to strangers.
page() { on "$1" "$request${2:-/}"; }

# Creates a key for signing a release, in a keyring that goes with the lab.
create_signing_key() {
  export GNUPGHOME=$place/gnupg
  mkdir -m 700 "$GNUPGHOME"
  gpg --batch --passphrase '' --quick-generate-key $signer ed25519 sign never
}

# add_example DIRECTORY: adds the stack of examples/one-host to an estate.
add_example() {
  cp "$example"/{hello.yaml,index.html} "$1"
  sed -n '/^stacks:/,$p' "$example/trivet.yaml" >> "$1/trivet.yaml"
}

# Builds the example's image on the first host.
push_example() { on kestrel 'apt-get install -qy busybox-static curl; cat > /root/image; bash /root/image' < "$example/image"; }
