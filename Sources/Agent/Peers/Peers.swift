internal import AsyncHTTPClient
internal import Engines
internal import FoundationEssentials
internal import NIOCore
internal import Systems
internal import Timeouts

/// The agents on the other hosts.
struct Peers: Sendable {
    struct Peer: Sendable {
        var name: String
        var address: String
        /// Scheme, name and port; the client knows the address that belongs to the name.
        var base: String
        var older: OlderPeers?

        /// A certificate of format 1 has the address, and not the agent's name.
        var origin: String {
            guard older?.contains(name) ?? false, let port = base.split(separator: ":").last else { return base }
            return "https://\(address):\(port)"
        }
    }

    struct Failure: Error, CustomStringConvertible {
        var description: String
    }

    let all: [Peer]
    let http: HTTPClient
    let deadline: Duration

    init(all: [Peer], http: HTTPClient = .shared, deadline: Duration = .seconds(2)) {
        self.all = all
        self.http = http
        self.deadline = deadline
    }

    init(settings: AgentSettings, http: HTTPClient, older: OlderPeers? = nil) {
        let peers = settings.peers.map { peer in
            let base = "https://\(peer.certifiedName):\(settings.port)"
            return Peer(name: peer.name, address: peer.address, base: base, older: older)
        }
        self.init(all: peers, http: http)
    }

    func without(_ addresses: Set<String>) -> Peers {
        Peers(all: all.filter { !addresses.contains($0.address) }, http: http, deadline: deadline)
    }

    /// What every peer says, in parallel; each has the same time to answer.
    func ask<Value: Decodable & Sendable>(_ path: String) async -> [(peer: Peer, answer: Result<Value, Failure>)] {
        await withTaskGroup(of: (Int, Result<Value, Failure>).self) { group in
            for (index, peer) in all.enumerated() {
                group.addTask { (index, await self.answer(of: peer, path)) }
            }
            var answers: [(Int, Result<Value, Failure>)] = []
            for await answer in group { answers.append(answer) }
            return answers.sorted { $0.0 < $1.0 }.map { (all[$0.0], $0.1) }
        }
    }

    /// What the first peer to answer says, or nil when none does.
    func first<Value: Decodable & Sendable>(_ path: String) async -> Value? {
        await withTaskGroup(of: Value?.self) { group in
            for peer in all {
                group.addTask { try? await self.answer(of: peer, path).get() }
            }
            defer { group.cancelAll() }
            for await case let value? in group { return value }
            return nil
        }
    }

    /// Says something to one peer and hears what it answers.
    func ask<Value: Decodable & Sendable>(_ peer: Peer, _ path: String, body: [UInt8]) async -> Result<Value, Failure> {
        await answer(of: peer, path, body: body)
    }

    /// Says something to every peer; who does not listen will find out by itself.
    func tell(_ path: String, body: [UInt8]) async {
        await withDiscardingTaskGroup { group in
            for peer in all {
                group.addTask { _ = try? await self.wire(to: peer, .seconds(1)).send(.post, path, body: body) }
            }
        }
    }

    /// What one peer answers to what may take long.
    func order(_ peer: Peer, _ path: String, body: [UInt8], within deadline: Duration) async throws -> Wire.Answer {
        try await wire(to: peer, deadline).send(.post, path, body: body)
    }

    func stream(from peer: Peer, _ path: String) async throws -> HTTPClientResponse.Body {
        let (status, body) = try await wire(to: peer, .seconds(5)).open(path)
        guard status == 200 else { throw Failure(description: "its agent answers \(status)") }
        return body
    }

    /// The answer's head within the time that a peer which is there needs for it.
    func open(_ peer: Peer, _ path: String) async throws -> (status: Int, body: Wire.Body) {
        try await wire(to: peer, .milliseconds(700)).open(path)
    }

    /// Whether not even its kernel answers: an agent that hangs or restarts does not make a host gone.
    func isGone(_ peer: Peer) async -> Bool {
        guard let port = peer.base.split(separator: ":").last.flatMap({ Int($0) }) else { return false }
        // Three tries within 0.7 s: a lost packet proves nothing.
        let end = TimeoutFactor.stretch(Duration.milliseconds(700))
        return await withTaskGroup(of: Bool.self) { group in
            for delay in [Duration.zero, .milliseconds(300), .milliseconds(600)] {
                group.addTask {
                    guard (try? await Task.sleep(for: delay)) != nil else { return false }
                    return await UpstreamCheck(deadline: TimeAmount(end - delay)).isSilent(peer.address, port)
                }
            }
            defer { group.cancelAll() }
            return await group.allSatisfy(\.self)
        }
    }

    private func wire(to peer: Peer, _ deadline: Duration) -> Wire {
        Wire(http: http, base: peer.origin, deadline: deadline)
    }

    private func answer<Value: Decodable & Sendable>(
        of peer: Peer,
        _ path: String,
        body: [UInt8]? = nil
    ) async -> Result<Value, Failure> {
        do {
            let answer = try await wire(to: peer, deadline).send(body == nil ? .get : .post, path, body: body)
            guard answer.status < 300 else {
                return .failure(Failure(description: "its agent answers \(answer.status): \(answer.text)"))
            }
            return .success(try StatusCoding.read(Value.self, from: Data(answer.body)))
        } catch Wire.Failure.timedOut {
            return .failure(Failure(description: "its agent did not answer within \(deadline)"))
        } catch Wire.Failure.unreachable(let words) {
            return .failure(Failure(description: "its agent cannot be reached: \(words)"))
        } catch {
            return .failure(Failure(description: "its agent's answer cannot be read: \(error)"))
        }
    }
}
