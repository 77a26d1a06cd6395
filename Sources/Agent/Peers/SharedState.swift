import FoundationEssentials
import Hosts
import Logging
import Systems

/// A value whose copies from different agents can be merged.
protocol SharedContent: Codable, Sendable, Equatable {
    init()
    mutating func merge(_ other: Self)
}

/// A value that is replicated to all agents. Each agent broadcasts its copy after a change and once a minute, so an
/// agent that was offline catches up within a minute.
actor SharedState<Content: SharedContent>: CancellableService {
    private let path: String
    /// The API route on which peers receive the value.
    private let route: AgentRoute<String, NoContent>
    private let peers: Peers
    private let seal: TokenSigner?
    private let tidy: @Sendable (inout Content) -> Void
    private(set) var content: Content

    /// Creates this agent's copy of the replicated value.
    ///
    /// - Parameters:
    ///   - seal: signs the value, for state that a host certificate alone must not be able to change.
    ///   - tidy: removes obsolete and invalid entries, both before sending and after receiving.
    init(
        path: String,
        route: AgentRoute<String, NoContent>,
        peers: Peers,
        seal: TokenSigner? = nil,
        tidy: @escaping @Sendable (inout Content) -> Void = { _ in }
    ) {
        self.seal = seal
        self.path = path
        self.route = route
        self.peers = peers
        self.tidy = tidy
        var content = Self.read(path)
        tidy(&content)
        self.content = content
    }

    func work() async {
        repeat { await broadcast() } while (try? await SharedTimer.wait(.seconds(60))) != nil
    }

    @discardableResult func change<Result: Sendable>(_ body: @Sendable (inout Content) -> Result) async -> Result {
        let before = content
        let result = body(&content)
        // Broadcast only real changes, because untrusted clients can repeat a request any number of times.
        if content != before { await broadcast() }
        return result
    }

    /// Merges a copy that another agent sent. Invalid data is ignored.
    func hear(_ body: [UInt8]) {
        let sealed = seal.map {
            $0.read(route.path, String(decoding: body, as: UTF8.self))?.first.flatMap { Data(base64Encoded: $0) }
        }
        guard let data = sealed ?? Data(body), var other = try? JSONDecoder().decode(Content.self, from: data) else {
            return
        }
        tidy(&other)
        let before = content
        content.merge(other)
        if content != before { save() }
    }

    private func broadcast() async {
        tidy(&content)
        save()
        guard content != Content(), let body = try? JSONEncoder().encode(content) else { return }
        let sealed = seal.map { Data($0.write(route.path, [body.base64EncodedString()]).utf8) }
        await peers.tell(route, String(decoding: sealed ?? body, as: UTF8.self))
    }

    /// Writes the value to disk. A failure is only logged, because the peers still have their copies.
    private func save() {
        guard Self.read(path) != content, let data = try? JSONEncoder().encode(content) else { return }
        Logger.agent.attempt("writing \(path)") { try HostFile.write(path, Array(data), mode: "0600") }
    }

    private static func read(_ path: String) -> Content { HostFile.json(Content.self, at: path) ?? Content() }
}
