/// The paths, units and roles that PostgreSQL, Patroni and etcd use on a host.
package enum PostgresNames {
    static let patroniUnit = "patroni.service"
    static let etcdUnit = "etcd.service"
    /// The unit that starts and stops both.
    package static let target = "trivet-postgres.target"

    /// The Unix user of PostgreSQL and Patroni, and PostgreSQL's superuser.
    package static let superuser = "postgres"
    /// The owner of a restored database that the estate file does not name.
    package static let restoredOwner = "trivet_restored"
    /// The group of the temporary roles that load dumps. Only they have passwords.
    package static let loaders = "trivet_loaders"
    /// The start of a database's name while a dump is loaded into it, and of the name of the role that loads.
    package static let loadingPrefix = "trivet_loading_"

    /// The directory of the data, the archive, and data that was set aside. It belongs to ``superuser``.
    package static let home = "/var/lib/trivet-postgres"
    package static let data = "\(home)/data"
    package static let sockets = "/run/postgresql"
    /// The files that the cluster step writes when a host becomes a member.
    static let state = "/var/lib/trivet/postgres"
    /// A link to the programs of the major version that the data has.
    package static let programs = "\(state)/bin"
    /// The settings with which etcd has joined its cluster. Neither engine starts without them.
    static let membership = "\(state)/etcd.env"

    static let directory = "/etc/trivet/postgres"
    /// The file with the ``PostgresCluster``.
    package static let config = "\(directory)/cluster.json"
    static let authority = "\(directory)/ca.pem"
    static let certificate = "\(directory)/cert.pem"
    static let key = "\(directory)/key.pem"
    static let archiver = "\(directory)/archive"
    static let patroniSettings = "/etc/patroni/config.yml"

    /// Returns the major version that a Debian release has.
    static func version(of release: String) -> Int { release == "bookworm" ? 15 : 17 }
}
