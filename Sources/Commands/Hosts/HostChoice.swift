import ArgumentParser
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// The one host that a command changes, held together with all others meanwhile: one host at a time.
struct HostChoice: ParsableArguments {
    @OptionGroup var estate: EstateOption
    @Argument(help: "The host's name in the estate file.", completion: .estate(.hosts)) var name: String

    func change(_ what: String, _ body: @escaping @Sendable (Sessions) async throws -> String) async throws {
        try await HostChange(workspace: try estate.workspace(), name: name).perform(what, body)
    }
}

/// A change of one host, under the lock of all.
struct HostChange: Sendable {
    let workspace: Workspace
    let estate: Estate
    let host: Host

    init(workspace: Workspace, name: String) throws {
        self.workspace = workspace
        estate = try workspace.estate()
        host = try estate.chosen(name)
    }

    func perform(_ what: String, _ body: @escaping @Sendable (Sessions) async throws -> String) async throws {
        try await LockedChange(workspace: workspace, estate: estate, subject: host.name).perform(what, body)
    }
}

/// A change that nobody disturbs, and its note in the journal.
struct LockedChange: Sendable {
    let workspace: Workspace
    let estate: Estate
    /// The host or the service that is changed.
    let subject: String

    func perform(_ what: String, _ body: @escaping @Sendable (Sessions) async throws -> String) async throws {
        try await Sessions.with(estate.hosts, connector: workspace.connector) { sessions in
            let holder = LockHolder(who: Operator.name, what: what)
            for session in sessions.open { try await session.lock(holder) }
            let done = try await body(sessions)
            await note(what, done)
            Terminal.say(done)
        }
    }

    /// Into the journal of one host that can write it; without one it is not known later who did it, and no more.
    private func note(_ what: String, _ detail: String) async {
        let note = JournalNote(who: Operator.name, what: what, subject: subject, detail: detail)
        guard let data = try? StatusCoding.encoder().encode(note) else { return }
        let request = AgentRequest("POST", "/v1/events", body: String(decoding: data, as: UTF8.self))
        // By a new connection: the host may have been rebooted since.
        for hosts in [estate.hosts.filter { $0.name == subject }, estate.hosts] where !hosts.isEmpty {
            let noted = try? await Sessions.withAny(hosts, connector: workspace.connector, fallback: true) {
                try await $0.agent(request, within: 5)
            }
            if noted != nil { return }
        }
    }
}
