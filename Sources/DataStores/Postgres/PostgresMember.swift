import FoundationEssentials
import Hosts
import Systems

/// The member of PostgreSQL on the host where a job runs.
struct PostgresMember: Sendable {
    let host: String
    let cluster: PostgresCluster
    let installation: PostgresInstallation

    init(_ host: String, _ installation: PostgresInstallation) throws {
        guard let cluster = HostFile.text(installation.config).flatMap(PostgresCluster.init),
            cluster.hosts.contains(host)
        else { throw JobFailure("\(host) is not a member of PostgreSQL") }
        self.host = host
        self.cluster = cluster
        self.installation = installation
    }

    init(of context: JobContext) throws {
        try self.init(context.request.host, context.places.postgres ?? PostgresInstallation())
    }

    var local: PostgresClient { PostgresClient(PostgresLogin(installation)) { try await Shell.run($0) } }

    var primary: PostgresClient {
        PostgresClient(PostgresLogin(primaryOf: cluster, from: host, installation)) { try await Shell.run($0) }
    }

    var data: String { "\(installation.home)/data" }
    var archive: String { "\(installation.home)/archive" }

    /// The time from which on the member has its whole log: that of its copy of the data, or of the newest segment that
    /// the archive has dropped.
    var logStart: Date? {
        guard let copied = FileStamp("\(data)/PG_VERSION")?.modified else { return nil }
        return Date(timeIntervalSince1970: max(copied, FileStamp("\(archive)/pruned")?.modified ?? 0).rounded(.down))
    }
}
