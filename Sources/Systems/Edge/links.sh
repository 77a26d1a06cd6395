# shellcheck shell=sh
# Restricts the SSH tunnels to old servers that earlier versions of `trivet move` created. The caller sets the
# upper-case variables.

# Prints the old servers whose tunnel reaches anything other than Caddy's listener for migrated host names.
unsafe_links() {
    for file in "$UNITS"/trivet-moving-*.service; do
        [ ! -e "$file" ] || grep -q "yes -R 127.0.0.1:9780:$LISTENER old$" "$file" || basename "${file##*/trivet-moving-}" .service
    done
}

# edit SERVER SED-SCRIPT: edits a tunnel's unit file and restarts it, which closes its open connections.
edit() {
    sed -Ei "$2" "$UNITS/trivet-moving-$1.service"
    systemctl daemon-reload
    systemctl try-restart "trivet-moving-$1.service"
}

# restrict STACK…: prints the servers with unsafe tunnels and blocks their database access immediately. Traffic for the
# given stacks keeps its old path until Caddy's restricted listener is up.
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
