package import Planning

extension GaleraFormation.Action {
    /// The host on which the action runs.
    package var host: String {
        switch self {
        case .bootstrap(let host), .recover(let host, _), .revive(let host, _), .join(let host, _),
            .setAside(let host, _),
            .stop(let host, _), .leave(let host, _), .restart(let host, _):
            host
        }
    }

    /// A stable identifier for programs that read a plan.
    package var id: String {
        let verb =
            switch self {
            case .bootstrap: "bootstrap"
            case .recover: "recover"
            case .revive: "revive"
            case .join: "join"
            case .setAside: "set-aside"
            case .stop: "stop"
            case .leave: "leave"
            case .restart: "restart"
            }
        return "\(verb) \(host)"
    }

    /// The description of the action in a plan.
    package var change: Change {
        switch self {
        case .bootstrap: Change(.create, "bootstrap a Galera cluster")
        case .recover(_, let missing): Self.resume("restart the Galera cluster from this member's data", missing)
        case .revive(_, let missing): Self.resume("let this database member accept writes again", missing)
        case .join(_, let donors):
            Change(
                .create,
                "join the Galera cluster",
                details: donors.first.map { ["\($0) is the donor if a full state transfer is needed"] } ?? []
            )
        case .setAside(_, let reason):
            Change(
                .change,
                "move MariaDB's data aside, to \(DatabaseNames.data).aside-…",
                details: [reason],
                caution: "the member gets the cluster's data instead; its old data is kept until you remove it"
            )
        case .stop(_, let reason): Change(.change, "stop MariaDB", details: [reason])
        case .leave(_, let reason): Change(.change, "take this member out of the Galera cluster", details: [reason])
        case .restart(_, let files):
            Change(
                .restart,
                "restart MariaDB, one member after the other",
                details: files.map { "because \($0) changed after its last start" }
            )
        }
    }

    private static func resume(_ what: String, _ missing: [String]) -> Change {
        guard !missing.isEmpty else { return Change(.create, what, details: ["it has the newest data"]) }
        let names = missing.joined(separator: ", ")
        return Change(
            .create,
            what,
            details: ["without \(names)"],
            caution: "any data that exists only on \(names) is set aside on rejoining"
        )
    }
}

/// An action of `apply` on a database member, or on a database or account.
package enum DatabaseAction: ClusterAction, Equatable {
    case member(GaleraFormation.Action)
    case content(DatabaseContents.Action)

    package var host: String? { if case .member(let action) = self { action.host } else { nil } }

    package var change: Change {
        switch self {
        case .member(let action): action.change
        case .content(let action): action.change
        }
    }

    package var id: String {
        switch self {
        case .member(let action): action.id
        case .content(.make(let database)): "make-database \(database)"
        case .content(.grant(let account, _, _)): "grant \(account.name)@\(account.place)"
        }
    }

    /// Always true, so that the state is read again after each action. One member's state limits what others may do.
    package var changesCluster: Bool { true }
}
