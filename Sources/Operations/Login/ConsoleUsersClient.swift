import AgentAPI
import EngineTypes
import Estate
import Planning
import Platform
package import Systems
import Workspace

/// Lists, limits and revokes the people who can log in. It asks every host over SSH, because a host that is cut off
/// from the private network still admits visitors. It does not take the estate's lock, so it works during an apply.
package struct ConsoleUsersClient: Workflow {
    /// The most removals that one host gets. Each raises the person's counter by one.
    private static let attemptLimit = 100

    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    /// Returns the users that any host knows, and names the hosts that do not respond.
    package func users() async throws -> ConsoleUsers {
        try await connections.withAll(workspace.estate().hosts) { hosts in
            let copies = await Self.read(from: hosts)
            let failures = hosts.failures + copies.failures
            guard !copies.byHost.isEmpty else { throw Failures(all: failures) }
            for failure in failures { say("\(failure.host ?? "a host") does not respond: \(failure.what)") }
            return Self.merged(copies)
        }
    }

    /// Limits a person to some stacks, and creates an invitation.
    ///
    /// - Returns: the link, and the hosts that may still apply the person's earlier limit.
    package func invite(_ person: String, to stacks: [String], isReadOnly: Bool) async throws
        -> (link: String, unconfirmed: [String])
    {
        let estate = try workspace.estate()
        return try await connections.withAll(estate.hosts) { hosts -> (link: String, unconfirmed: [String]) in
            let changer = try await ServiceChanger.find(among: hosts, time: time) { _ in }
            let limit = try StackLimit.granting(stacks, isReadOnly: isReadOnly, among: try await changer.services())
            let before: ConsoleUsers = Self.merged(await Self.read(from: hosts))
            if let obstacle = before.obstacle(toInviting: person, withLimit: true) { throw Failure(.refused, obstacle) }
            let invitation = LimitedInvitation(person: person, limit: limit)
            let link: String = try await hosts.ask(
                ConsoleAPI.inviteLimited,
                invitation,
                of: hosts.reachable,
                within: 15
            )
            guard before.isLimited(person) else { return (link: link, unconfirmed: []) }
            let copies = await Self.read(from: hosts)
            let unconfirmed: [String] = estate.hosts.map(\.name).filter { host in
                guard let users = copies.byHost[host] else { return true }
                // A host without any limit treats the person as a guest.
                guard let known = users.limits?[person] else { return false }
                return known.stacks != limit.stacks || known.isReadOnly != isReadOnly
            }
            return (link: link, unconfirmed: unconfirmed)
        }
    }

    /// Moves the grants of a stack whose removal has been undone to its new services.
    func renewGrants(of stack: String, formerly former: [String]) async throws {
        let estate = try workspace.estate()
        try await connections.withAll(estate.hosts) { (hosts: any OpenHosts) -> Void in
            let changer = try await ServiceChanger.find(among: hosts, time: time) { _ in }
            let services: [Docker.Service] = try await changer.services()
            let present: [String] = services.filter { $0.spec.labels?[Labels.stack] == stack }.map(\.id)
            let copies = await Self.read(from: hosts)
            if copies.byHost.isEmpty, let failure = copies.failures.first { throw failure }
            let users: ConsoleUsers = Self.merged(copies)
            let limits: [String: StackLimit] = users.limits ?? [:]
            for person in limits.keys.sorted() where users.isLimited(person) {
                guard let limit = limits[person]?.renewing(stack, from: former, to: present) else { continue }
                // The request sets the limit. Nobody gets to see its link.
                let invitation = LimitedInvitation(person: person, limit: limit)
                let _: String = try await hosts.ask(
                    ConsoleAPI.inviteLimited,
                    invitation,
                    of: hosts.reachable,
                    within: 15
                )
                say("\(person) can see \(stack) in the console again")
            }
        }
    }

    /// Revokes a person's devices, sessions and invitations on every host.
    ///
    /// - Returns: whether the person had a device.
    /// - Throws: ``Failure`` with the names of the hosts that have not confirmed the revocation.
    package func revoke(_ person: String) async throws -> Bool {
        let estate = try workspace.estate()
        return try await connections.withAll(estate.hosts) { hosts in
            let before = Self.merged(await Self.read(from: hosts))
            let round = before.rounds[person, default: 0]
            let results = await hosts.each { try await Self.revoke(person, beyond: round, on: $0, of: hosts) }
            let unconfirmed = estate.hosts.map(\.name).filter { results.byHost[$0] == nil }
            guard !unconfirmed.isEmpty else { return Self.hasDevice(person, in: before) }
            let failures = hosts.failures + results.failures
            let others = results.byHost.isEmpty ? "" : "; the other hosts have confirmed the revocation"
            throw Failure(
                results.byHost.isEmpty && hosts.reachable.isEmpty ? .unreachable : .failed,
                "\(person) may still be admitted by \(unconfirmed.joined(separator: ", "))\(others)",
                words: failures.map { "\($0.host ?? ""): \($0.what)" }.joined(separator: "\n"),
                next: "check `trivet status`, then run the same command again"
            )
        }
    }

    /// Repeats the removal until the host's own list shows it.
    ///
    /// - Parameter round: the person's highest counter on any host. An invitation holds while it matches the host's
    ///   counter, so a host that has missed a logout must go beyond that value, and not merely reach it.
    private static func revoke(_ person: String, beyond round: Int, on host: String, of hosts: any OpenHosts)
        async throws
    {
        for _ in 0..<attemptLimit {
            try await hosts.ask(ConsoleAPI.removePerson.filling(person), of: [host], within: 15)
            let users = try await hosts.ask(ConsoleAPI.people, of: [host])
            if users.rounds[person, default: 0] > round, !hasDevice(person, in: users) { return }
        }
        throw Failure(.failed, "the agent still lists \(person)")
    }

    private static func hasDevice(_ person: String, in users: ConsoleUsers) -> Bool {
        users.allDevices.contains { $0.person == person && !$0.isRemoved }
    }

    private static func read(from hosts: any OpenHosts) async -> HostResults<ConsoleUsers> {
        await hosts.each { try await hosts.ask(ConsoleAPI.people, of: [$0]) }
    }

    private static func merged(_ copies: HostResults<ConsoleUsers>) -> ConsoleUsers {
        copies.byHost.values.reduce(into: ConsoleUsers()) { $0.merge($1) }
    }
}
