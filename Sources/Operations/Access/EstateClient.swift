import AgentAPI
import Console
import Estate
import FoundationEssentials
import Hosts
import Planning
import Platform
import Systems
import Timeouts

/// Questions to the estate, answered by whichever agent answers first.
struct EstateView: Sendable {
    let workspace: Workspace

    /// - Parameter seconds: for the whole of it, however many hosts are asked.
    func get<Value: Decodable & Sendable>(
        _ path: String,
        as type: Value.Type,
        within seconds: Double = 10
    ) async throws -> Value {
        let (hosts, connector) = (try workspace.draft().hosts, workspace.connector)
        return try await withDeadline(seconds: seconds) {
            try await Sessions.ask(hosts, connector: connector) {
                try await $0.get(path, as: type, within: seconds)
            }
        } onExpiry: {
            Failure(
                .timeout,
                "no host answered within \(Int(TimeoutFactor.stretch(seconds))) s",
                next: "look at the hosts' load, then run the same command again"
            )
        }
    }

    /// The whole estate, as those see it who see most of it.
    func status() async throws -> EstateStatus {
        let first = try await get(Self.estate, as: EstateStatus.self)
        guard first.isPartial else { return first }
        let connector = workspace.connector
        let hosts = try workspace.draft().hosts
        let views = await withTaskGroup(of: EstateStatus?.self) { group in
            for host in hosts {
                group.addTask {
                    // One that cannot be reached does not hold up the others' answers.
                    let text = try? await withDeadline(seconds: 5) {
                        try await Sessions.withAny([host], connector: connector, fallback: false) {
                            try await $0.agent(AgentRequest("GET", Self.estate), within: 5)
                        }
                    } onExpiry: {
                        Failure(.timeout, "no answer")
                    }
                    return text.flatMap { try? StatusCoding.read(EstateStatus.self, from: Data($0.utf8)) }
                }
            }
            return await group.reduce(into: [first]) { views, view in if let view { views.append(view) } }
        }
        return EstateStatus.best(of: views) ?? first
    }

    private static let estate = "/v1/estate"

    /// The same question over one session, again and again, until its host goes or the task ends.
    func watch<Value: Decodable & Sendable>(
        _ path: String,
        as type: Value.Type,
        every pause: Duration,
        onValue: @escaping @Sendable (Value) async throws -> Void
    ) async throws {
        try await withAny(fallback: true) { session in
            while true {
                let text = try await session.agent(AgentRequest("GET", path), within: 6)
                try await onValue(try StatusCoding.read(type, from: Data(text.utf8)))
                try await Task.sleep(for: pause)
            }
        }
    }

    /// All that the console shows, again and again over one session, until its host goes or nobody listens any more.
    func snapshots(_ hear: @escaping @Sendable (Snapshot) async -> Bool) async throws {
        try await withAny(fallback: true) { session in
            try await Snapshot.follow(
                ask: { try await session.agent(AgentRequest("GET", $0), within: 6) },
                // A host that is cut off knows the least.
                whole: { $0.isPartial ? try await status() : $0 },
                hear: hear
            )
        }
    }

    /// Several questions to the first host that answers, side by side over one session.
    ///
    /// - Parameter fallback: whether the next host is asked when one cannot answer.
    func withAny<Value: Sendable>(
        fallback: Bool,
        _ body: @escaping @Sendable (HostSession) async throws -> Value
    ) async throws -> Value {
        let hosts = try workspace.draft().hosts
        return try await Sessions.withAny(hosts, connector: workspace.connector, fallback: fallback, body: body)
    }
}

extension HostSession {
    /// What its agent answers, decoded.
    func get<Value: Decodable & Sendable>(_ path: String, as type: Value.Type, within seconds: Double = 6) async throws
        -> Value
    {
        let text = try await agent(AgentRequest("GET", path), within: seconds)
        do {
            return try StatusCoding.read(type, from: Data(text.utf8))
        } catch {
            throw Failure(.failed, "the agent has another version", words: "\(error)", next: "trivet apply")
        }
    }

    /// Lines of a log as they come.
    func log(_ path: String, _ hear: @escaping LogReader.Hear) async throws {
        let decoder = StatusCoding.decoder()
        try await stream(AgentRequest("GET", path)) { chunk in
            for line in chunk.split(separator: "\n") {
                guard let entry = try? decoder.decode(LogEntry.self, from: Data(line.utf8)) else { continue }
                await hear(entry)
            }
        }
    }
}
