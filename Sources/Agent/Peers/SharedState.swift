import FoundationEssentials
import Hosts
import Logging
import ServiceLifecycle
import Systems

/// What two agents know of the same thing becomes one.
protocol SharedContent: Codable, Sendable, Equatable {
    init()
    mutating func merge(_ other: Self)
}

/// A page that all agents have alike: each hands on what it hears, and who was away hears all of it within a minute.
actor SharedState<Content: SharedContent>: Service {
    private let path: String
    /// Where peers take it.
    private let route: AgentRoute<String, NoContent>
    private let peers: Peers
    private let seal: Seal?
    private let tidy: @Sendable (inout Content) -> Void
    private(set) var content: Content

    /// - Parameters:
    ///   - seal: where a host's certificate alone must not be enough to add to it.
    ///   - tidy: leaves out what nobody asks for any more and what cannot be, of what is handed on and of what others send.
    init(
        path: String,
        route: AgentRoute<String, NoContent>,
        peers: Peers,
        seal: Seal? = nil,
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

    func run() async throws {
        await cancelWhenGracefulShutdown {
            repeat { await self.handOn() } while (try? await Beat.wait(.seconds(60))) != nil
        }
    }

    @discardableResult func change<Result: Sendable>(_ body: @Sendable (inout Content) -> Result) async -> Result {
        let before = content
        let result = body(&content)
        // Strangers may say the same as often as they like.
        if content != before { await handOn() }
        return result
    }

    /// What another agent sent.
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

    private func handOn() async {
        tidy(&content)
        save()
        guard content != Content(), let body = try? JSONEncoder().encode(content) else { return }
        let sealed = seal.map { Data($0.write(route.path, [body.base64EncodedString()]).utf8) }
        await peers.tell(route, String(decoding: sealed ?? body, as: UTF8.self))
    }

    /// Without the file the others still know.
    private func save() {
        guard Self.read(path) != content, let data = try? JSONEncoder().encode(content) else { return }
        Logger.agent.attempt("writing \(path)") { try HostFile.write(path, Array(data), mode: "0600") }
    }

    private static func read(_ path: String) -> Content {
        HostFile.read(path).flatMap { try? JSONDecoder().decode(Content.self, from: Data($0)) } ?? Content()
    }
}
