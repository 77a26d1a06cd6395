# shellcheck shell=sh
# Calls an election of the Swarm's managers by Raft's own message for handing over the lead. It is no public interface of Docker: where it
# fails, the managers elect by themselves after 10 to 20 s. Bytes are written as hexadecimal words.

hex() { od -An -v -tx1 | tr -d '\n'; }

# grpc ADDRESS METHOD BYTE…: prints the answer. OpenSSL reads no key with Swarm's headers in it.
grpc() {
    url=https://$1/docker.swarmkit.v1.$2 own=/var/lib/docker/swarm/certificates/swarm-node
    shift 2
    work=$(mktemp -d /run/trivet-lead.XXXXXX) || return 1
    sed '/: /d; /^$/d' $own.key > "$work/key"
    # shellcheck disable=SC2046,SC2059 # the format is the message
    printf "$(printf '\\%03o' 0 0 0 0 $# $(for byte; do echo "0x$byte"; done))" |
        curl -sS --insecure --noproxy '*' --http2 --max-time 2 --cert $own.crt --key "$work/key" -H 'Content-Type: application/grpc' \
            -H 'TE: trailers' --data-binary @- -D "$work/head" "$url" | hex
    grep -qs '^grpc-status: 0' "$work/head" && status=0 || status=1
    [ $status = 0 ] || sed -n 's/^grpc-message: //p' "$work/head" >&2 || true
    rm -rf "$work"
    return $status
}

# send ADDRESS TYPE ID: a message of Raft from that manager to itself.
send() {
    # shellcheck disable=SC2086 # a word a byte
    set -- "$1" 08 "$2" 10 $3 18 $3
    address=$1
    shift
    grpc "$address" Raft/ProcessRaftMessage 0a "$(printf %02x $#)" "$@" > /dev/null
}

# identify ADDRESS: prints the manager's ID in Raft, which stands before its address in the list of nodes. Needs a leader. A message that Raft
# ignores shows whether it would take the other one.
identify() {
    nodes=$(grpc "$1" Control/ListNodes) || return 1
    id=$(echo "$nodes" | sed -nE "s/.* 32 .. 08(( [89a-f].)* [0-7].) 12 ..$(printf %s "$1" | hex).*/\1/p")
    [ -n "$id" ] && send "$1" 0a "$id" && echo "$id"
}

# elect ADDRESS ID
elect() { send "$1" 0e "$2"; }

# Before this host's Docker stops: hands the lead to another manager, if two others are there.
leave() {
    leads() { [ "$(timeout 3 docker node inspect self --format '{{.ManagerStatus.Leader}}' 2> /dev/null)" = true ]; }
    [ -n "${MAINPID:-}" ] && leads || return 0
    format='{{with .ManagerStatus}}{{if and (not .Leader) (eq .Reachability "reachable")}}{{.Addr}}{{end}}{{end}}'
    # shellcheck disable=SC2046 # a word a manager
    set -- $(timeout 3 docker node ls -q --filter role=manager | xargs timeout 3 docker node inspect --format "$format")
    [ $# -ge 2 ] || return 0
    for heir; do
        id=$(identify "$heir") && elect "$heir" "$id" && sleep 0.5
        leads || return 0
    done
}
