# shellcheck shell=sh
# The first words over a fresh connection: is our program there (DIGEST), and if not, here it is. It lies beside the one that the host's
# services run until an apply puts it in that one's place, and one that does not run there is refused at once.

# digest PROGRAM NOTE: it is noted with size, time and inode, so that the program is not read each time.
digest() {
  [ -f "$1" ] || { echo none; return; }
  at=$(stat -c '%s %Y %i' "$1")
  if [ "$(cut -d' ' -f2- "$2" 2>/dev/null)" != "$at" ]; then
    mkdir -p /var/lib/trivet && echo "$(sha256sum "$1" | cut -d' ' -f1) $at" > "$2"
  fi
  cut -d' ' -f1 "$2"
}

# Takes a program of so many bytes; what went wrong is said in a line.
take() {
  new="$bin.$$" said="/run/trivet-copy.$$"
  if ! { head -c "$1" > "$new" && chmod 755 "$new" && sync "$new" &&
    [ "$(sha256sum "$new" | cut -d' ' -f1)" = "$DIGEST" ] && "$new" --version > /dev/null && mv -f "$new" "$bin"; } 2> "$said"; then
    rm -f "$new"
    echo "trivet-copy-failed $(tr '\n' ' ' < "$said")"
    rm -f "$said"
    exit 71
  fi
  rm -f "$said"
}

serve() {
  bin=/usr/local/bin/trivet
  have=$(digest "$bin" /var/lib/trivet/binary)
  if [ "$have" != "$DIGEST" ]; then
    bin="$bin.next"
    have=$(digest "$bin" /var/lib/trivet/binary.next)
  fi
  echo "trivet-have $have $(uname -m)"
  read -r verb size || exit 0
  [ "$verb" != send ] || take "$size"
  [ "$verb" != quit ] || exit 0
  TRIVET_TIMEOUT_FACTOR=$TIMEOUT_FACTOR exec "$bin" host-session
}
