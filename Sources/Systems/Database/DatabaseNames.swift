/// What the databases' parts are called on a host.
package enum DatabaseNames {
    package static let unit = "mariadb.service"
    package static let data = "/var/lib/mysql"
    package static let socket = "/run/mysqld/mysqld.sock"
    /// MariaDB's own; the well-known 3306 is the router's.
    package static let port = 3307
    static let transferPort = 4444
    static let groupPort = 4567
    static let catchUpPort = 4568

    /// The logs of changes: `trivet.000001`, and `trivet.index`, which lists them.
    static let changes = "trivet"

    static let directory = "/etc/trivet/database"
    static let authority = "\(directory)/ca.pem"
    static let certificate = "\(directory)/cert.pem"
    static let key = "\(directory)/key.pem"
    package static let settings = "/etc/mysql/mariadb.conf.d/90-trivet.cnf"
    static let dropIn = "/etc/systemd/system/mariadb.service.d/trivet.conf"
    /// What the agent knows of the cluster.
    package static let config = "/etc/trivet/database.json"
    /// Options for the next start, such as whom to ask for the data.
    static let options = "/run/trivet/database.env"
    /// Where members went on without others, see ``HostDatabase/Fork``.
    package static let forks = "/var/lib/trivet/database-forks.json"
    /// A position that was found, until the server has run again.
    package static let position = "/run/trivet/database.position"
    /// The ID of the process that is finding the position.
    package static let recovering = "/run/trivet/database.recovering"
    /// The server has run since the host started.
    package static let ran = "/run/trivet/database.ran"
    /// Trivet stopped the server, so it is started again.
    package static let wanted = "/run/trivet/database.wanted"
    /// Debian's: a start with it makes a new cluster.
    package static let newCluster = "/run/mariadb-wsrep-new-cluster"
    /// The server reads these when it starts, and only then.
    package static let startFiles = [settings, dropIn]

    /// Takes the data for a joining member, as MariaDB's own system user on the socket.
    static let transferUser = "mysql"
    static let watchUser = "trivet_watch"
    /// Reads the numbers for Prometheus, as its system user on the socket.
    static let metricsUser = "prometheus"
    /// The comment of a database that a restore has not finished.
    static let unfinished = "trivet is restoring it"
    /// The comment of a database that was restored beside the one in use.
    static let copy = "trivet restored it beside the one that is there"
    /// Whose certificate a login with a password needs.
    static let loginSubject = "/CN=\(RouterSystem.name)"
    /// Accounts of MariaDB's, of Debian's, and of an exporter that is gone, that are nobody's business.
    static let foreign: Set<String> = [
        "root", "mariadb.sys", "mysql", "debian-sys-maint", "PUBLIC", "", metricsUser,
    ]
    package static let ownDatabases: Set<String> = [
        "mysql", "information_schema", "performance_schema", "sys", "test", "#mysql50#lost+found",
    ]

    static func name(of estate: String) -> String { "trivet-\(estate)" }
    package static let clients = "\(directory)/clients"
    /// The file by which `trivet db shell` logs in as a user, through the router.
    package static func client(_ user: String) -> String { "\(clients)/\(user).cnf" }
}
