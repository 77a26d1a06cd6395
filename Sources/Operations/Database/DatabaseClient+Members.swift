import Estate
import Planning
import Systems

extension DatabaseClient {
    /// Starts a cluster that has lost its quorum from one member's data.
    package func recover(from host: String) async throws {
        let place = try member(host)
        let status = try await status()
        if let writer = status.members.first(where: { $0.state?.isPrimary == true }) {
            throw Failure(.refused, "\(writer.host) can write: nothing is to be recovered", next: "trivet db status")
        }
        for member in status.members { say("\(member.host)  \(Self.words(member))") }
        let others = members.map(\.name).filter { $0 != host }
        say(
            "The databases are recovered from the data of \(host). What \(others.joined(separator: " and ")) may have beyond that"
                + " is set aside on those hosts, under \(DatabaseNames.data).aside-…"
        )
        try dialogue.agree("Recover them from \(host)?", otherwise: "nothing was done")
        let order = DatabaseOrder(without: others, isForced: true, who: dialogue.operatorName)
        try await connections.withAny([place], fallback: false) { session in
            try await DatabaseWork.recover(order, session.name, of: session.hosts)
        }
        say("\(host) can write; the others join as they are there: `trivet db status`")
    }

    private static func words(_ member: DatabaseStatus.Member) -> String {
        guard let state = member.state else { return "does not answer" }
        let position = state.reached.map { "change \($0.change) of \($0.cluster)" } ?? state.unreadable ?? "no data"
        return "\(state.words(engine: .galera)), \(position)"
    }

    /// Restarts these members one after the other, or all when none is named.
    package func restart(_ hosts: [String]) async throws {
        let chosen = hosts.isEmpty ? members.reversed() : try hosts.map(member)
        try await drive("trivet db restart") { driver in
            for host in chosen {
                say("\(host.name)  restarts")
                try await driver.restart(host.name) { say("\(host.name)  \($0)") }
                say("\(host.name)  is synced again")
            }
        }
    }
}
