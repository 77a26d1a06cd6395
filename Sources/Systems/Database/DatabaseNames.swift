import Escaping

/// The paths, ports and account names that MariaDB uses on a host.
package enum DatabaseNames {
    package static let unit = "mariadb.service"
    package static let data = "/var/lib/mysql"
    package static let socket = "/run/mysqld/mysqld.sock"
    /// The port of MariaDB itself. The router listens on the standard port, 3306.
    package static let port = 3307
    static let transferPort = 4444
    static let groupPort = 4567
    static let catchUpPort = 4568

    /// The base name of the binary logs (`trivet.000001`) and of their index (`trivet.index`).
    package static let changes = "trivet"

    static let directory = "/etc/trivet/database"
    static let authority = "\(directory)/ca.pem"
    static let certificate = "\(directory)/cert.pem"
    static let key = "\(directory)/key.pem"
    package static let settings = "/etc/mysql/mariadb.conf.d/90-trivet.cnf"
    static let dropIn = "/etc/systemd/system/mariadb.service.d/trivet.conf"
    /// The file from which the agent reads the database engine and the list of members.
    package static let config = "/etc/trivet/database.json"
    /// The environment file with options for the server's next start, such as its state transfer donors.
    static let options = "/run/trivet/database.env"
    /// The file that records where the cluster was restarted without some members. See ``HostDatabase/Fork``.
    package static let forks = "/var/lib/trivet/database-forks.json"
    /// The file that caches the Galera position found by crash recovery, until the server has run again.
    package static let position = "/run/trivet/database.position"
    /// The file with the ID of the process that is running crash recovery to find the Galera position.
    package static let recovering = "/run/trivet/database.recovering"
    /// A marker file that exists if the server has run since the host booted.
    package static let ran = "/run/trivet/database.ran"
    /// A marker file that exists if Trivet itself stopped the server, so that the agent starts it again.
    package static let wanted = "/run/trivet/database.wanted"
    /// The file that makes Debian's MariaDB unit bootstrap a new cluster at its next start.
    package static let newCluster = "/run/mariadb-wsrep-new-cluster"
    /// The configuration files that take effect only when the server starts.
    package static let startFiles = [settings, dropIn]

    /// The account that reads the data for a state transfer. It is MariaDB's system user, and logs in on the socket.
    static let transferUser = "mysql"
    static let watchUser = "trivet_watch"
    /// The account of the Prometheus exporter. It is the exporter's system user, and logs in on the socket.
    static let metricsUser = "prometheus"
    /// The database comment that marks an unfinished restore.
    package static let unfinished = "trivet is restoring it"
    /// The start of the comment that records a swap in steps. It continues with `/DATABASE/REPLACEMENT/in` or `out`.
    package static let swapping = "trivet is swapping tables"
    /// An SQL condition for a row of `information_schema.schemata` under the alias `swap`. An application can write the
    /// comment of its own database, so only one to which nobody has been granted access counts.
    package static let isSwapRecord = """
        LOCATE(BINARY \(Quote.sqlString(swapping + "/")), swap.schema_comment) = 1
        AND NOT EXISTS (SELECT 1 FROM mysql.db WHERE BINARY swap.schema_name LIKE BINARY db)
        """
    /// The database comment that marks a copy that was restored under a different name.
    package static let copy = "trivet restored it beside the one that is there"
    /// The subject of the client certificate that a password login requires.
    static let loginSubject = "/CN=\(RouterSystem.name)"
    /// The accounts that Trivet does not report as missing from the estate file: those built into MariaDB and Debian,
    /// and the one that Trivet creates for the metrics exporter.
    static let foreign: Set<String> = [
        "root", "mariadb.sys", "mysql", "debian-sys-maint", "PUBLIC", "", metricsUser,
    ]
    package static let ownDatabases: Set<String> = [
        "mysql", "information_schema", "performance_schema", "sys", "test", "#mysql50#lost+found",
    ]

    static func name(of estate: String) -> String { "trivet-\(estate)" }
    package static let clients = "\(directory)/clients"
    /// Returns the path of the option file with which `trivet db shell` logs in as `user` through the router.
    package static func client(_ user: String) -> String { "\(clients)/\(user).cnf" }
}
