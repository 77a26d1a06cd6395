# shellcheck shell=sh
# grpc URL: makes one gRPC call with this node's certificate. The request comes on standard input and the response goes
# to standard output, both in base64.
grpc() {
  own=/var/lib/docker/swarm/certificates/swarm-node
  work=$(mktemp -d /run/trivet-lead.XXXXXX) || return 1
  trap 'rm -rf "$work"' EXIT
  # Strip Swarm's PEM headers from the node's key, because OpenSSL cannot read them.
  sed '/: /d; /^$/d' $own.key > "$work/key"
  base64 -d |
    curl -sS --insecure --noproxy '*' --http2 --max-time 2 --cert $own.crt --key "$work/key" -H 'Content-Type: application/grpc' \
      -H 'TE: trailers' --data-binary @- -D "$work/head" "$1" | base64 -w 0
  grep -qs '^grpc-status: 0' "$work/head" && return
  sed -n 's/^grpc-message: //p' "$work/head" >&2
  return 1
}
