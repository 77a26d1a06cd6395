# shellcheck shell=sh
# Restricts the links to old servers that earlier versions of `trivet move` made. Names in capitals are given by the caller.

# Prints the old servers whose link leads to anything but the edge's listener for moved names.
unsafe_links() {
    for file in "$UNITS"/trivet-moving-*.service; do
        [ ! -e "$file" ] || grep -q "yes -R 127.0.0.1:9780:$LISTENER old$" "$file" || basename "${file##*/trivet-moving-}" .service
    done
}

# edit SERVER SED-SCRIPT: the restart ends the connections that are open.
edit() {
    sed -Ei "$2" "$UNITS/trivet-moving-$1.service"
    systemctl daemon-reload
    systemctl try-restart "trivet-moving-$1.service"
}

# restrict STACK…: prints those servers, and closes the databases at once. The visitors of these stacks keep their way until the edge listens for them.
restrict() {
    for server in $(unsafe_links); do
        echo "$server"
        edit "$server" 's/ -R 127.0.0.1:9781:[^ ]+ -L [^ ]+//'
        mkdir -p "$MOVING/$server/stacks"
        for stack; do touch "$MOVING/$server/stacks/$stack"; done
    done
    for server in $(unsafe_links); do
        [ $# = 0 ] || curl -s --noproxy '*' -o /dev/null -m 5 --retry 30 --retry-delay 1 --retry-connrefused "http://$LISTENER/" || {
            echo "The link to $server no longer reaches the databases. It still reaches every route, because the agent has not opened $LISTENER." >&2
            exit 1
        }
        edit "$server" "s/ -R 127.0.0.1:9780:[^ ]+/ -R 127.0.0.1:9780:$LISTENER/"
    done
}
