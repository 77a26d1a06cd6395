package import Planning

/// Searches a non-exclusive volume for database files. Databases assume that all their writers share one kernel.
package enum DatabaseFileSearch {
    /// Typical file names of SQLite, DuckDB, LMDB, LevelDB, Redis, PostgreSQL, MariaDB and MongoDB.
    private static let patterns = [
        "*.sqlite", "*.sqlite3", "*.db", "*.db3", "*-wal", "*.duckdb", "data.mdb", "MANIFEST-0*", "*.aof", "dump.rdb",
        "PG_VERSION", "ibdata1", "WiredTiger",
    ]

    /// Prints the path of the first match. Shallow levels are searched first, because a large volume hits the timeout.
    package static func command(in directory: String) -> Command {
        let script = """
            cd "$1" || exit
            shift
            for depth in 1 3 12; do
                found=$(timeout 10 find . -maxdepth "$depth" -type f ! -iname thumbs.db \\( "$@" \\) -printf %P -quit)
                [ -z "$found" ] || break
            done
            printf %.200s "${found%-wal}" | LC_ALL=C tr -c '[:print:]' '?'
            """
        let tests = patterns.flatMap { ["-o", "-name", $0] }.dropFirst()
        return Command("sh", ["-c", script, "trivet-volumes", directory] + tests, timeout: 40)
    }

    package static func warning(file: String, volume: String, hosts: [String]) -> String {
        "The volume \(volume) contains the database file \(file) and is mounted on \(hosts.joined(separator: " and ")). "
            + "A database that is used from several hosts can lose committed rows without an error. "
            + "Remove `exclusive: false` from that volume and run `trivet apply`, so that its services run on one host."
    }
}
