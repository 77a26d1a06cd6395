import AgentAPI
import AsyncHTTPClient
import Engines
import FoundationEssentials
import NIOCore
import RouterProtocol
import Synchronization
import Systems
import Timeouts

/// An agent tells each peer that listens every second that it lives, by a line; a line that is not empty says what has
/// changed on its host. That costs both sides far less than questions and answers.
/// Datagrams would need signatures of their own; this connection is authenticated already.
enum Heartbeats {
    /// As long as two questions in a row would take, a second apart, that wait 700 ms for their answers.
    static let patience = Duration.milliseconds(3400)

    /// Tells until the reader goes away or the agent ends.
    ///
    /// - Parameter wait: until the next sign is due.
    @concurrent static func tell(
        _ status: @Sendable () async -> Heartbeat,
        wait: @concurrent () async throws -> Void,
        write: @concurrent (ByteBuffer) async throws -> Void
    ) async throws {
        var told = Heartbeat()
        while true {
            let now = await status()
            var line = ByteBuffer()
            let news = now.news(since: told)
            if news != Heartbeat() { line.writeBytes(try StatusCoding.encoder().encode(news)) }
            line.writeString("\n")
            try await write(line)
            told = now
            try await wait()
        }
    }
}

/// What a heartbeat says; nothing of what has not changed.
struct Heartbeat: Sendable, Equatable {
    /// How its host's files are.
    var files: FilesStatus?
    /// How its host's way to the database is.
    var routing: RoutingNews?

    func news(since told: Heartbeat) -> Heartbeat {
        Heartbeat(files: files == told.files ? nil : files, routing: routing == told.routing ? nil : routing)
    }
}

/// The files' state stands at the top, where agents of earlier versions have all of it.
extension Heartbeat: Codable {
    private enum Key: CodingKey { case routing }

    init(from decoder: any Decoder) throws {
        files = try? FilesStatus(from: decoder)
        routing = try decoder.container(keyedBy: Key.self).decodeIfPresent(RoutingNews.self, forKey: .routing)
    }

    func encode(to encoder: any Encoder) throws {
        try files?.encode(to: encoder)
        var container = encoder.container(keyedBy: Key.self)
        try container.encodeIfPresent(routing, forKey: .routing)
    }
}

/// Hears one peer's heartbeats.
struct HeartbeatListener: Sendable {
    enum End: Sendable, Equatable {
        /// Nobody answered, or gave a single sign.
        case absent
        /// It ended, or the connection did.
        case ended
        /// Nothing was heard for too long.
        case silent
        /// Its kernel does not answer either.
        case gone
    }

    let peers: Peers
    var patience = Heartbeats.patience

    /// - Parameter heard: called with each sign.
    func listen(to peer: Peers.Peer, heard: @escaping @Sendable (Heartbeat) async -> Void) async -> End {
        let body: Wire.Body
        do {
            let answer = try await peers.open(peer, FenceAPI.heartbeats.path)
            guard answer.status == 200 else { return .absent }
            body = answer.body
        } catch {
            return .absent
        }
        let last = LastHeartbeat()
        return await withTaskGroup(of: End.self) { group in
            group.addTask {
                try? await Self.read(body) { sign in
                    last.note()
                    await heard(sign)
                }
                return .ended
            }
            group.addTask { await silence(of: peer, after: last) }
            defer { group.cancelAll() }
            let end = await group.next() ?? .ended
            return end == .ended && !last.isHeard ? .absent : end
        }
    }

    private static func read(_ body: Wire.Body, heard: (Heartbeat) async -> Void) async throws {
        try await body.forEachLine { line in
            let sign = line.isEmpty ? nil : try? StatusCoding.decoder().decode(Heartbeat.self, from: Data(line))
            await heard(sign ?? Heartbeat())
        }
    }

    /// Woken only when the last heartbeat is late. A host is gone 3 s after it, which is at least 2 s after the next one was due.
    private func silence(of peer: Peers.Peer, after last: LastHeartbeat) async -> End {
        let late = TimeoutFactor.stretch(min(patience, .milliseconds(2300)))
        let silent = TimeoutFactor.stretch(patience)
        while true {
            let seen = last.at
            guard (try? await Task.sleep(until: seen + late)) != nil else { return .ended }
            guard last.at == seen else { continue }
            if await peers.isGone(peer), last.at == seen { return .gone }
            guard (try? await Task.sleep(until: seen + silent)) != nil else { return .ended }
            if last.at == seen { return .silent }
        }
    }
}

private final class LastHeartbeat: Sendable {
    private let state = Mutex((at: ContinuousClock.now, isHeard: false))
    var at: ContinuousClock.Instant { state.withLock { $0.at } }
    /// Whether there was one at all.
    var isHeard: Bool { state.withLock { $0.isHeard } }
    func note() { state.withLock { $0 = (.now, true) } }
}
