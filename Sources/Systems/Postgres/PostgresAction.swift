package import Planning

/// One step towards the desired state of PostgreSQL. Each waits for its own result.
package enum PostgresAction: ClusterAction, Equatable {
    package enum Restart: Sendable {
        case standby
        /// The primary hands its role to a standby, and returns as a standby.
        case handover
        case primary
    }

    /// Starts an etcd of one member, and creates PostgreSQL's data unless the host has some.
    case found(String)
    /// Adds a host to etcd as a learner, and promotes it once it has caught up.
    case join(String)
    /// Removes a member from etcd that has left the estate or lost its data.
    case expel(id: String, name: String)
    /// Tells etcd the new address of a member.
    case move(String, id: String)
    case startEtcd(String, isRestart: Bool)
    case configure(isStrict: Bool)
    /// Starts Patroni, which copies the primary's data if the host has none.
    case start(String, hasData: Bool)
    /// Restarts a server.
    case restart(String, Restart)
    case upgrade(String, from: Int, to: Int)
    case content(PostgresContentAction)

    package var id: String {
        switch self {
        case .found(let host): "found \(host)"
        case .join(let host): "join \(host)"
        case .expel(_, let name): "remove \(name)"
        case .move(let host, _): "move \(host)"
        case .startEtcd(let host, _): "start etcd \(host)"
        case .configure(let isStrict): isStrict ? "configure strict" : "configure"
        case .start(let host, _): "start \(host)"
        case .restart(let host, _): "restart \(host)"
        case .upgrade(let host, _, _): "upgrade \(host)"
        case .content(let action): action.id
        }
    }

    package var host: String? {
        switch self {
        case .found(let host), .join(let host), .move(let host, _), .startEtcd(let host, _), .start(let host, _),
            .restart(let host, _), .upgrade(let host, _, _):
            host
        case .expel, .configure, .content: nil
        }
    }

    package var changesCluster: Bool { if case .content = self { false } else { true } }

    package var change: Change {
        switch self {
        case .found: Change(.create, "start PostgreSQL's cluster")
        case .join: Change(.create, "join PostgreSQL's etcd")
        case .expel(_, let name): Change(.remove, "remove the former member \(name) from PostgreSQL's etcd")
        case .move: Change(.change, "give PostgreSQL's etcd the host's new address")
        case .startEtcd(_, let isRestart): isRestart ? Change(.restart, "restart etcd") : Change(.create, "start etcd")
        case .configure(let isStrict):
            Change(.change, "set Patroni's shared settings", details: isStrict ? ["commits wait for a standby"] : [])
        case .start(_, let hasData):
            Change(.create, hasData ? "start PostgreSQL" : "copy the primary's data to a new standby")
        case .restart(_, let kind):
            Change(
                .restart,
                "restart PostgreSQL",
                details: kind == .handover ? ["a standby becomes the primary"] : [],
                caution: kind == .standby ? nil : "applications must connect to PostgreSQL again"
            )
        case .upgrade(_, let old, let new):
            Change(
                .restart,
                "upgrade PostgreSQL from \(old) to \(new)",
                details: ["the databases are backed up first, and the old data is kept in \(PostgresNames.home)"],
                caution: "PostgreSQL is unavailable while its data is copied"
            )
        case .content(let action): action.change
        }
    }
}
