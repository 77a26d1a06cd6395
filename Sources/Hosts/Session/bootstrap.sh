# shellcheck shell=sh
# The handshake of a new connection. It receives the Trivet binary if the host lacks it. DIGEST_AMD64 and DIGEST_ARM64
# are the SHA-256 of the binary for each processor. The upload is stored next to the installed binary until an apply
# installs it. A binary that cannot run here is rejected at once.

# digest PROGRAM CACHE: prints the SHA-256 of PROGRAM, cached by size, modification time and inode.
digest() {
  [ -f "$1" ] || { echo none; return; }
  at=$(stat -c '%s %Y %i' "$1")
  if [ "$(cut -d' ' -f2- "$2" 2>/dev/null)" != "$at" ]; then
    mkdir -p /var/lib/trivet && echo "$(sha256sum "$1" | cut -d' ' -f1) $at" > "$2"
  fi
  cut -d' ' -f1 "$2"
}

# take BYTES: reads the binary from standard input and verifies it. On failure, prints one error line and exits.
take() {
  new="$bin.$$" said="/run/trivet-copy.$$"
  if ! { head -c "$1" > "$new" && chmod 755 "$new" && sync "$new" &&
    [ "$(sha256sum "$new" | cut -d' ' -f1)" = "$wanted" ] && "$new" --version > /dev/null && mv -f "$new" "$bin"; } 2> "$said"; then
    rm -f "$new"
    echo "trivet-copy-failed $(tr '\n' ' ' < "$said")"
    rm -f "$said"
    exit 71
  fi
  rm -f "$said"
}

serve() {
  machine=$(uname -m)
  if [ "$machine" = aarch64 ]; then wanted=$DIGEST_ARM64; else wanted=$DIGEST_AMD64; fi
  bin=/usr/local/bin/trivet
  have=$(digest "$bin" /var/lib/trivet/binary)
  if [ "$have" != "$wanted" ]; then
    bin="$bin.next"
    have=$(digest "$bin" /var/lib/trivet/binary.next)
  fi
  echo "trivet-have $have $machine"
  read -r verb size || exit 0
  [ "$verb" != send ] || take "$size"
  [ "$verb" != quit ] || exit 0
  TRIVET_TIMEOUT_FACTOR=$TIMEOUT_FACTOR exec "$bin" host-session
}
