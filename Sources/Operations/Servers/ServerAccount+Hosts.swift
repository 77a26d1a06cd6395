import Estate
import Hosts
import Planning
package import Platform
package import Systems
import Workspace

/// What `plan`, `apply`, `status` and `host replace` have to do with servers.
extension ServerAccount {
    struct Missing {
        var account: ServerAccount
        var servers: ServerPlan
    }

    /// Nil where no server is missing. Hosts that exist can be planned while the provider is down.
    static func missing(in context: OperationContext, _ hosts: [Host], _ selection: Selection) async throws -> Missing?
    {
        guard selection.has(ServersSystem.name), hosts.contains(where: { $0.server != nil }),
            let account = try await of(context)
        else { return nil }
        do {
            let servers = try await account.plan(for: hosts, allowsLowMemory: selection.allowsLowMemory)
            for note in servers.notes { account.say("note: \(note)") }
            return servers.orders.isEmpty && servers.plan.obstacles.isEmpty
                ? nil : Missing(account: account, servers: servers)
        } catch let failure as Failure where hosts.allSatisfy({ $0.ssh != ServerSpec.nowhere($0.name) }) {
            account.say("left out: \(failure)\n")
            return nil
        }
    }

    /// Orders the successor of a dead host's server, unless an earlier run has.
    func replace(_ host: Host) async throws {
        let all = try await servers()
        let dead = all.first { $0.isOwn && $0.host == host.name && $0.entered != nil }
        let servers = ServerPlan(
            estate,
            spec,
            hosts: [host],
            servers: all.filter { $0 != dead },
            catalogue: try await cloud.catalogue(),
            known: []
        )
        guard servers.plan.obstacles.isEmpty else { throw Failures(all: servers.plan.obstacles) }
        say(dialogue.text(of: servers.plan, full: false))
        if let dead {
            say(
                "The server \(dead.name) is switched off and gives up its addresses. It keeps its disks until `trivet server delete`."
            )
        }
        try dialogue.agree("Order it?", otherwise: "nothing was ordered")
        if let dead { try await cloud.retire(dead) }
        try await provide(servers.orders)
    }

    /// For hosts that do not answer. The provider has five seconds.
    package static func advice(on status: EstateStatus, in context: OperationContext) async -> [String] {
        let silent = ((try? context.workspace.estate())?.hosts ?? []).filter { host in
            host.server != nil && status.hosts.contains { $0.name == host.name && !$0.answered }
        }
        guard !silent.isEmpty, let account = try? await of(context) else { return [] }
        let catalogue = try? await withDeadline(seconds: 5) {
            try await account.cloud.catalogue()
        } onExpiry: {
            Failure(.timeout, "no answer")
        }
        return silent.map { host in
            let lack = catalogue?.lack(
                of: host.server?.type ?? account.spec.type,
                at: host.server?.location ?? account.spec.location
            )
            return "if the server of \(host.name) is dead, `trivet host replace \(host.name) --new` orders another"
                + (lack.map { "; \($0.what): \($0.next)" } ?? "")
        }
    }
}

extension Dialogue {
    package func text(ofOrder servers: ServerPlan) -> String {
        text(of: servers.plan, full: false)
            + " Together \(servers.price) a month. The hosts are planned once they answer."
    }
}
