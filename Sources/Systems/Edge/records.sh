# shellcheck shell=sh
# Reads a name's addresses from its own name servers, as a certificate authority does. A resolver may remember the old
# answer for hours.

ask() { dig +noall +answer +time=2 +tries=1 "$@"; }

# Prints the name servers of the closest zone that contains the name.
servers_of() {
    zone=$1.
    while [ "$zone" != "${zone#*.?}" ]; do
        ask "$zone" NS | awk -v zone="$zone" '$4 == "NS" && tolower($1) == zone { print $5 }' | sort | grep . && return
        zone=${zone#*.}
    done
    return 0
}

# addresses_at NAME [SERVER]: prints the addresses and aliases on one line. It fails if the server does not respond.
addresses_at() {
    answer=$(ask ${2:+"@$2" +norecurse} "$1." A "$1." AAAA) || return
    echo "$answer" | awk '$4 ~ /^(A|AAAA|CNAME)$/ { print tolower($5) }' | sort -u | paste -sd' '
}

# records NAME ONLY-FIRST: prints one line for each name server that responds, or else the resolver's answer.
records() {
    is_answered=no
    for server in $(servers_of "$1" | head -n 6); do
        addresses_at "$1" "$server" || continue
        is_answered=yes
        [ "$2" = no ] || break
    done
    [ $is_answered = yes ] || addresses_at "$1"
}
