# What the scripts of this directory share; sourced, never run. shellcheck shell=bash
set -euo pipefail

bench=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
project=$(dirname "$bench")
trivet=${TRIVET_BINARY:-/usr/local/bin/trivet}
cache=${TRIVET_CACHE:-/var/cache/trivet}
export TRIVET_ESTATE=${TRIVET_ESTATE:-/var/lib/trivet/lab/weather-watch/estate/trivet.yaml}
estate=$(dirname "$TRIVET_ESTATE")
lab=$(basename "$(dirname "$estate")")
# Temporary files of a run; jobs in the background end with it.
work=$(mktemp -d)
leave() {
  local jobs
  jobs=$(jobs -p)
  # shellcheck disable=SC2086 # one word a process
  [ -z "$jobs" ] || kill $jobs 2> /dev/null || true
  rm -rf "$work"
}
trap leave EXIT

say() { printf '%s\n' "$*" >&2; }
die() { say "$(basename "$0"): $*"; exit 1; }
! cmp -s "$trivet" "$project/.build/quick/trivet" || die "$trivet is not optimised; run scripts/lab --optimised, or set TRIVET_BINARY"
quietly() { "$@" > "$work/log" 2>&1 || { cat "$work/log" >&2; die "failed: $*"; }; }
now() { date +%s%N; }                       # nanoseconds
since() { awk -v n=$(($(now) - $1)) 'BEGIN { printf "%.2f", n / 1e9 }'; }

# median FILE: of one number a line; then the least and the greatest.
median() { sort -n "$1" | awk '{ v[NR] = $1 } END { m = NR % 2 ? v[(NR + 1) / 2] : (v[NR / 2] + v[NR / 2 + 1]) / 2
  printf "%.2f (%.2f to %.2f, n=%d)\n", m, v[1], v[NR], NR }'; }
ratio() { awk -v a="$1" -v b="$2" 'BEGIN { printf "%.1f", a / b }'; }

need_lab() {
  [ -f "$TRIVET_ESTATE" ] || die "no lab is up at $TRIVET_ESTATE; scripts/lab --optimised brings one up, or set TRIVET_ESTATE"
  [ -x "$trivet" ] || die "$trivet is missing; scripts/lab installs it, or set TRIVET_BINARY"
}
# The secrets that examples/weather wants.
secrets() { for name in station-key blog-db blog-admin; do echo bench | "$trivet" secret set $name > /dev/null; done; }
# keep_backups DIRECTORY: a server for the estate's backups, $server; as a machine of its own it takes nothing of the hosts' time.
keep_backups() {
  server=$(sed -nE 's/.*root@([0-9.]+)\.[0-9]+.*/\1/p' "$TRIVET_ESTATE" | head -n 1).254
  "$project/Tests/Doubles/process" start "${1##*/}" \
    chrt --idle 0 "$project/Tests/Doubles/vault/vault" "$server" 2022 "$1" "$estate/../id_ed25519.pub" > /dev/null 2>&1
  until ssh-keyscan -p 2022 "$server" 2> /dev/null | grep -q ed25519; do sleep 0.2; done
}
# hosts: a line "NAME ADDRESS" for each host of the estate, in its order.
hosts() { sed -nE 's/^ +([a-z0-9-]+): \{.*address: *([0-9.]+).*/\1 \2/p' "$TRIVET_ESTATE"; }
address_of() { hosts | awk -v name="$1" '$1 == name { print $2 }'; }
first_host() { hosts | head -n 1 | cut -d' ' -f1; }
on() { local host=$1; shift; "$trivet" host shell "$host" -- "$@" < /dev/null; }
# inside HOST COMMAND…: a program of this machine on the network of a lab host, so that it is no load on that host's system
# and may ask where the firewall lets only hosts ask.
inside() { (inside_instead "$@"); }
# In place of this shell, so that a job can be ended.
inside_instead() {
  local host=$1 number
  shift
  number=$(sed -nE 's/.*"number" *: *([0-9]+).*/\1/p' "$(dirname "$estate")/lab.json")
  exec ip netns exec "tl$number-$host" "$@"
}
# others HOST…: the estate's hosts without these.
others() { hosts | cut -d' ' -f1 | grep -vxF "$(printf '%s\n' "$@")"; }
# leader ASKED: the Swarm's leader.
leader() { on "$1" docker node ls --format '{{.Hostname}} {{.ManagerStatus}}' | awk '/Leader/ { print $1 }'; }
# active_server ASKED: the host of Ceph's active metadata server; nothing without Ceph.
active_server() { on "$1" ceph mds stat 2> /dev/null | sed -nE 's/.*0=([a-z0-9-]+)=up:active.*/\1/p'; }
# host_of SERVICE ASKED: where its one running task is.
host_of() {
  on "$2" docker service ps "$1" --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' \
    | awk '$2 == "Running" { print $1; exit }'
}
# Waits until the estate says that all is well.
all_well() {
  local deadline=$((SECONDS + 180))
  until "$trivet" status --format json 2> /dev/null | python3 -c '
import json, sys
status = json.load(sys.stdin)
sys.exit(0 if status.get("verdict", {}).get("well") else 1)' 2> /dev/null; do
    [ "$SECONDS" -lt "$deadline" ] || { "$trivet" status >&2 || true; die "not well after 180 s"; }
    sleep 1
  done
}
# tell_stand_in: the estate's alerts go to Telegram's stand-in at $address:8081 until the script ends.
tell_stand_in() {
  address=198.18.$(sed -nE 's/.*"number" *: *([0-9]+).*/\1/p' "$(dirname "$estate")/lab.json").254
  cp -a "$estate/trivet.yaml" "$work/trivet.yaml"
  "$project/Tests/Doubles/telegram/telegram" "$address" 8081 &
  trap as_before EXIT
  all_well
  echo '123456:abc-DEF_ghi' | "$trivet" secret set telegram > /dev/null 2>&1
  cat >> "$estate/trivet.yaml" << TXT

notify:
  telegram: { chat: -1001234567890, token: !secret telegram, api: "http://$address:8081" }
TXT
  "$trivet" apply --yes > "$work/apply" 2>&1 || { cat "$work/apply" >&2; exit 1; }
}
as_before() {
  cp -a "$work/trivet.yaml" "$estate/trivet.yaml"
  "$trivet" apply --yes > "$work/back" 2>&1 || cat "$work/back" >&2
  leave
}
# messages WORDS: how many got through that say so.
messages() {
  curl -s "http://$address:8081/control" | python3 -c 'import json, sys; print(sum(sys.argv[1] in m["text"] for m in json.load(sys.stdin)))' "$1"
}
# How often a host was marked as lost.
marks() { "$trivet" events --limit 10000 | grep -c 'host lost' || true; }
machine() {
  printf '%s, %s cores, %s GB, kernel %s, %s\n' "$(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | head -n 1)" \
    "$(nproc)" "$(awk '/MemTotal/ { printf "%.0f", $2 / 1e6 }' /proc/meminfo)" "$(uname -r)" "$(date +%Y-%m-%d)"
}
