import AsyncHTTPClient
import Engines
import HTTPTypes
import Hummingbird
import Logging
import NIOCore
import NIOEmbedded
import NIOHTTP1
import Systems

@testable import Agent

/// An HTTP request as the models and the peers receive it.
struct SimulatedRequest {
    /// The name of a peer's agent, `agent`, `docker` or `router`.
    let server: String
    let port: Int
    let isRead: Bool
    let path: String
    let query: String
    let body: ByteBuffer

    init(_ request: HTTPClientRequest) async throws {
        let parts = request.url.utf8.split(separator: UInt8(ascii: "/"), maxSplits: 2)
        let target = parts.dropFirst(2).flatMap { $0.split(separator: UInt8(ascii: "?"), maxSplits: 1) }
        server = String(Substring(parts[1]).prefix { $0 != ":" })
        port = Int(Substring(parts[1]).drop { $0 != ":" }.dropFirst()) ?? 0
        isRead = request.method == .GET
        path = "/" + (target.first.map { Substring($0) } ?? "")
        query = target.count > 1 ? String(Substring(target[1])) : ""
        body = try await request.body?.collect(upTo: .max) ?? ByteBuffer()
    }
}

extension HTTPClientResponse {
    init(json: String, status: HTTPResponseStatus = .ok) {
        self.init(status: status, body: .bytes(ByteBuffer(string: json)))
    }
}

extension AgentProcess: Network {
    private static let refusal = Wire.Failure.unreachable("connection refused")

    func send(_ request: HTTPClientRequest, within timeout: Duration) async throws -> HTTPClientResponse {
        let request = try await SimulatedRequest(request)
        if request.server == files.paths.socket { return try await respondOnOwnSocket(to: request) }
        if request.server == "127.0.0.1" || world.hosts.contains(where: { $0.address == request.server }) {
            return try await visitShop(request)
        }
        return try await wait { reply in
            world.scheduler.after(timeout) { reply.fail(Wire.Failure.timedOut) }
            let isLocal = request.server == files.paths.docker || request.server == files.paths.router
            if isLocal {
                transmit { self.callEngine(request, reply) }
            } else if let peer = host.others.first(where: { $0.asPeer.certifiedName == request.server }) {
                transmit(mayRepeat: true) { self.call(peer, request, reply) }
            } else {
                world.fail("The simulation has no model of the server \(request.server).")
            }
        }
    }

    func probe(_ address: String, port: Int, within timeout: Duration) async -> UpstreamCheck.ProbeResult {
        if world.shop?.running(onPort: port) != nil { return reachesShop(onPort: port) ? .connection : .silence }
        let result: UpstreamCheck.ProbeResult? = try? await wait { reply in
            world.scheduler.after(timeout) { reply.succeed(.silence) }
            transmit { [self] in
                guard let peer = host.others.first(where: { $0.address == address }),
                    world.network.reachesAgent(on: peer, from: host)
                else { return }
                reply.succeed(peer.agent == nil ? .refusal : .connection)
            }
        }
        return result ?? .silence
    }

    private func callEngine(_ request: SimulatedRequest, _ reply: Reply<HTTPClientResponse>) {
        host.whenRunning { [self] in
            guard host.runsEngines else { return reply.fail(Self.refusal) }
            let response =
                request.server == files.paths.router
                ? host.router.respond(to: request, of: self) : DockerAPI(host: host).respond(to: request, of: self)
            if let response { transmit { reply.succeed(response) } }
        }
    }

    /// Passes a request to a peer's real HTTP handlers. Across a one-way cut it takes effect without a response.
    private func call(_ peer: SimulatedHost, _ request: SimulatedRequest, _ reply: Reply<HTTPClientResponse>) {
        guard world.network.carriesRequest(from: host, to: peer) else { return }
        guard let server = peer.agent, let responder = server.responder else {
            return receive(from: peer) { reply.fail(Self.refusal) }
        }
        server.deliver { [self] in
            server.spawn { [self] in
                let response = try? await Sender.$names.withValue([host.asPeer.certifiedName]) {
                    try await responder.respond(to: request)
                }
                guard let response, server.isAlive else { return receive(from: peer) { reply.fail(Self.refusal) } }
                await relay(response, from: peer, to: reply)
            }
        }
    }

    private func relay(_ response: Response, from peer: SimulatedHost, to reply: Reply<HTTPClientResponse>) async {
        let stream = ResponseStream(from: peer, to: self)
        sendHead(stream.open(), status: response.status.code, from: peer, to: reply)
        do {
            try await response.body.write(stream)
        } catch {
            stream.finish(nil)
        }
    }

    private func sendHead(
        _ head: HTTPClientResponse,
        status: Int,
        from peer: SimulatedHost,
        to reply: Reply<HTTPClientResponse>
    ) {
        var head = head
        head.status = HTTPResponseStatus(statusCode: status)
        receive(from: peer) { reply.succeed(head) }
    }

    private func receive(from peer: SimulatedHost, _ arrive: @escaping () -> Void) {
        if world.network.reachesAgent(on: peer, from: host) { transmit(arrive) }
    }
}

extension RouterResponder<BasicRequestContext> {
    fileprivate func respond(to request: SimulatedRequest) async throws -> Response {
        let target = request.query.isEmpty ? request.path : "\(request.path)?\(request.query)"
        let head = HTTPRequest(method: request.isRead ? .get : .post, scheme: "https", authority: nil, path: target)
        let source = ApplicationRequestContextSource(channel: unusedChannel, logger: .agent)
        return try await respond(
            to: Request(head: head, body: RequestBody(buffer: request.body)),
            context: BasicRequestContext(source: source)
        )
    }
}

/// Hummingbird's request context needs a channel, but never uses it.
private let unusedChannel: any Channel = NIOAsyncTestingChannel()
