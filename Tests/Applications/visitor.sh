# shellcheck shell=bash
# What the applications' clients share. They reach $SITE at $ADDRESS, and log in as admin with $PASSWORD.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
page=$work/page

fail() {
  [ ! -f "$page" ] || sed 's/<[^>]*>//g' "$page" | tr -s '[:space:]' ' ' | cut -c 1-3000 >&2
  echo "$*" >&2
  exit 1
}

# visit STATUS PATH [CURL_OPTION...]: stores the response in $page, and fails if it has another status.
visit() {
  local status
  status=$(curl -sSL -m "${PATIENCE:-120}" --noproxy '*' --connect-to "::${ADDRESS:?}:" -b "$work/cookies" -c "$work/cookies" \
    -o "$page" -w '%{http_code}' "${@:3}" "${SITE:?}$2")
  [ "$status" = "$1" ] || fail "$2 responded with $status instead of $1"
}

shows() { grep -qF -- "$1" "$page" || fail "the response lacks $1"; }

# value_after TEXT: prints what stands between TEXT and the next quote, backslash or comma.
value_after() { grep -oP -m 1 "$1"'\K[^"\\,]+' "$page" || fail "the response lacks $1"; }

run_steps() {
  local step words
  for step in "$@"; do
    read -ra words <<< "step_$step"
    "${words[@]}"
  done
}
