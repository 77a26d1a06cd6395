import AsyncHTTPClient
import Engines
import FoundationEssentials
import Logging
import NIOCore
import Systems
import Timeouts

/// An HTTP client for the agents on the other hosts.
struct Peers: Sendable {
    struct Peer: Sendable {
        var name: String
        var address: String
        /// The base URL with scheme, name and port. The HTTP client maps the name to the peer's address.
        var base: String
        var older: LegacyCertificatePeers?

        var port: Int? { base.split(separator: ":").last.flatMap { Int($0) } }

        /// The base URL for requests. It uses the IP address if the peer has a legacy certificate, which lacks the
        /// agent's name.
        var origin: String {
            guard older?.contains(name) ?? false, let port else { return base }
            return "https://\(address):\(port)"
        }
    }

    struct Failure: Error, CustomStringConvertible {
        var description: String
    }

    let all: [Peer]
    let http: any Network
    let deadline: Duration

    init(all: [Peer], http: any Network = HTTPClient.shared, deadline: Duration = .seconds(2)) {
        self.all = all
        self.http = http
        self.deadline = deadline
    }

    init(settings: AgentSettings, http: any Network, older: LegacyCertificatePeers? = nil) {
        let peers = settings.peers.map { peer in
            let base = "https://\(peer.certifiedName):\(settings.port)"
            return Peer(name: peer.name, address: peer.address, base: base, older: older)
        }
        self.init(all: peers, http: http)
    }

    func without(_ addresses: Set<String>) -> Peers {
        Peers(all: all.filter { !addresses.contains($0.address) }, http: http, deadline: deadline)
    }

    struct Reply<Value: Sendable>: Sendable {
        var peer: Peer
        var answer: Result<Value, Failure>

        /// The decoded response, or nil if the request failed.
        var value: Value? { try? answer.get() }
        /// Why the request failed, or nil if it succeeded.
        var problem: String? { if case .failure(let failure) = answer { failure.description } else { nil } }
    }

    /// Queries all peers in parallel, and returns their replies in the order of the estate's hosts.
    func ask<Value: Decodable & Sendable>(_ route: AgentRoute<NoContent, Value>) async -> [Reply<Value>] {
        await collect { await ask($0, route, NoContent()) }
    }

    /// Queries all peers for a decision that needs every response. A peer that fails gets a second request and six
    /// times as long to respond, because it may be busy or its agent may be restarting.
    func insist<Value: Decodable & Sendable>(_ route: AgentRoute<NoContent, Value>) async -> [Reply<Value>] {
        await collect { peer in
            let first = await ask(peer, route, NoContent())
            guard case .failure = first else { return first }
            guard (try? await TaskClock.sleep(for: TimeoutFactor.stretch(Duration.seconds(1)))) != nil else {
                return first
            }
            return await ask(peer, route, NoContent(), within: deadline * 6)
        }
    }

    private func collect<Value: Sendable>(
        _ query: @escaping @Sendable (Peer) async -> Result<Value, Failure>
    ) async -> [Reply<Value>] {
        await withTaskGroup(of: Reply<Value>.self) { group in
            for peer in all { group.addTask { Reply(peer: peer, answer: await query(peer)) } }
            var replies: [String: Reply<Value>] = [:]
            for await reply in group { replies[reply.peer.name] = reply }
            return all.compactMap { replies[$0.name] }
        }
    }

    /// The response of the fastest peer, or nil when none responds.
    func first<Value: Decodable & Sendable>(_ route: AgentRoute<NoContent, Value>) async -> Value? {
        await withTaskGroup(of: Result<Value, Failure>.self) { group in
            for peer in all { group.addTask { await ask(peer, route, NoContent()) } }
            defer { group.cancelAll() }
            for await case .success(let value) in group { return value }
            return nil
        }
    }

    /// Sends a notification to all peers, without retries. A peer that misses it detects the change later.
    func tell<Body: Encodable & Sendable, Value: Sendable>(_ route: AgentRoute<Body, Value>, _ body: Body) async {
        await withDiscardingTaskGroup { group in
            for peer in all {
                group.addTask {
                    await Logger.agent.attempt("notifying \(peer.name)") {
                        try await send(route, body, to: peer, within: .seconds(1))
                    }
                }
            }
        }
    }

    /// Sends a request to one peer. An HTTP error status is returned, not thrown.
    func send<Body: Encodable, Value>(
        _ route: AgentRoute<Body, Value>,
        _ body: Body,
        to peer: Peer,
        within deadline: Duration
    ) async throws -> Wire.Response {
        try await wire(to: peer, deadline).send(
            route.method == .get ? .get : .post,
            route.target,
            body: AgentBody.encode(body)
        )
    }

    /// Calls `take` with each chunk of a response as it arrives. It throws a ``Failure`` unless the response is whole.
    func stream(from peer: Peer, _ path: String, _ take: ([UInt8]) async -> Void) async throws {
        do {
            let response = try await wire(to: peer, .seconds(5)).open(path)
            guard response.status != 404 else {
                throw Failure(description: "its agent runs an older version of Trivet; run `trivet apply`")
            }
            guard response.status == 200 else {
                throw Failure(description: "its agent responded with HTTP \(response.status)")
            }
            for try await chunk in response.body { await take(Array(buffer: chunk)) }
        } catch let failure as Failure {
            throw failure
        } catch Wire.Failure.timedOut {
            throw Failure(description: "it does not respond")
        } catch Wire.Failure.unreachable(let words) {
            throw Failure(description: "its agent cannot be reached: \(words)")
        } catch {
            throw Failure(description: "the connection to its agent was lost")
        }
    }

    /// Opens a streaming response. The headers must arrive within 700 ms, which is enough for a live peer.
    func open(_ peer: Peer, _ path: String) async throws -> Wire.StreamedResponse {
        try await wire(to: peer, .milliseconds(700)).open(path)
    }

    /// Whether the peer's host ignores TCP connection attempts. Its kernel responds even if the agent hangs or
    /// restarts.
    func isGone(_ peer: Peer) async -> Bool {
        guard let port = peer.port else { return false }
        // Try to connect three times within 0.7 s, so that one lost packet does not make the host look dead.
        let end = TimeoutFactor.stretch(Duration.milliseconds(700))
        return await withTaskGroup(of: Bool.self) { group in
            for delay in [Duration.zero, .milliseconds(300), .milliseconds(600)] {
                group.addTask {
                    guard (try? await TaskClock.sleep(for: delay)) != nil else { return false }
                    return await http.probe(peer.address, port: port, within: end - delay) == .silence
                }
            }
            defer { group.cancelAll() }
            return await group.allSatisfy(\.self)
        }
    }

    /// Whether the peer's kernel responds while nothing listens on the agent's port.
    func refusesConnections(_ peer: Peer) async -> Bool {
        guard let port = peer.port else { return false }
        return await http.probe(peer.address, port: port, within: .milliseconds(500)) == .refusal
    }

    private func wire(to peer: Peer, _ deadline: Duration) -> Wire {
        Wire(http: http, base: peer.origin, deadline: deadline)
    }

    func ask<Body: Encodable, Value: Decodable>(
        _ peer: Peer,
        _ route: AgentRoute<Body, Value>,
        _ body: Body,
        within timeout: Duration? = nil
    ) async -> Result<Value, Failure> {
        let deadline = timeout ?? deadline
        do {
            let answer = try await send(route, body, to: peer, within: deadline)
            guard answer.status < 300 else {
                return .failure(Failure(description: "its agent responded with HTTP \(answer.status): \(answer.text)"))
            }
            return .success(try AgentBody.decode(answer.body))
        } catch Wire.Failure.timedOut {
            return .failure(Failure(description: "its agent did not respond within \(TimeoutFactor.stretch(deadline))"))
        } catch Wire.Failure.unreachable(let words) {
            return .failure(Failure(description: "its agent cannot be reached: \(words)"))
        } catch {
            return .failure(Failure(description: "its agent's response cannot be read: \(error)"))
        }
    }
}
