# shellcheck shell=bash disable=SC2154 # The caller sets $programs.
# Turns a dump into SQL, and pipes that to the loader. The programs that read foreign bytes run without privileges.
set -o pipefail

unprivileged() { setpriv --reuid=65534 --regid=65534 --clear-groups --no-new-privs env -C / HOME=/nonexistent "$@"; }

# pg_restore stops reading before the end of an archive.
from_archive() { unprivileged "$programs/pg_restore" --create --file - "$@" && cat > /dev/null; }

# Recognises the format of standard input by its first bytes, and prints it as SQL.
as_sql() {
    local start
    start=$(dd bs=1 count=5 status=none | od -An -v -to1 | tr ' ' '\134')
    { printf %b "${start//\\/\\0}" && cat; } | case $start in
        '\037\213'*) unprivileged gzip -dc | as_sql ;;
        '\050\265\057\375'*) unprivileged zstd -dcq | as_sql ;;
        '\120\107\104\115\120') from_archive ;;
        '\164\157\143\056\144') from_archive --format tar ;;
        *) cat ;;
    esac
}

# from_input LOADER…
from_input() { as_sql | "$@"; }

# from_server URL LOADER…
from_server() {
    IFS= read -r password
    PGPASSWORD=$password PGCONNECT_TIMEOUT=15 unprivileged "$programs/pg_dump" --no-password --create --dbname "$1" | "${@:2}"
}
