import AgentAPI
import Engines
import Escaping
import Estate
import HTTPTypes
import Hummingbird
import NIOCore
import Planning
import Systems

/// Accepts releases from pipelines, and streams their progress. See docs/internals/updates.md, "Releases".
struct ReleaseServer: Sendable {
    private enum Limits {
        static let body = 2048
        /// How long a new request waits for the Swarm to elect a leader. It is shorter than a client's patience.
        static let firstResponse = Duration.seconds(15)
        /// How long a caller is kept while no leader reports on its release.
        static let outage = Duration.seconds(300)
    }

    private enum Reply {
        case status(ReleaseStatus)
        case refusal(HTTPResponse.Status, String)
        case silence
    }

    private struct Form: Decodable {
        var image: String
        var id: String?
        var service: String?
    }

    /// Ends a streamed response before its announced length.
    private struct NotLive: Error {}

    let agent: Wire
    /// The same agent with a short deadline, which keeps the stream alive while the leader is lost.
    let quickAgent: Wire
    var time = Stopwatch()
    let throttle = Shared(TokenThrottle())

    func addRoutes(to router: Router<ConsoleRequestContext>) {
        let path = RouterPath("\(EdgeSystem.releasePath)/:stack")
        router.post(path) { request, context in await respond(to: request, stack: context.parameters.get("stack") ?? "")
        }
        router.get(path) { _, _ in Self.text("Send a POST request with the field `image`.", .methodNotAllowed) }
    }

    private func respond(to request: Request, stack: String) async -> Response {
        let address: String = HTTPField.Name("X-Real-IP").flatMap { request.headers[$0] } ?? ""
        if let delay = throttle.value.delay(for: address, now: time.now()) {
            var response = Self.text("This address has sent too many wrong tokens. Try again later.", .tooManyRequests)
            response.headers[.retryAfter] = "\(delay.components.seconds + 1)"
            return response
        }
        let response = await release(request, stack: stack)
        if response.status == .unauthorized { throttle.change { $0.noteFailure(of: address, now: time.now()) } }
        return response
    }

    private func release(_ request: Request, stack: String) async -> Response {
        let words: [String] = request.headers[.authorization]?.splitBytes(at: " ") ?? []
        guard words.count == 2, words[0].lowercased() == "bearer", DeployToken.isWellFormed(words[1]) else {
            let example = "Authorization: Bearer \(DeployToken.prefix)…"
            return Self.text("The request has no deploy token. Send the header `\(example)`.", .unauthorized)
        }
        guard let body = try? await request.body.collect(upTo: Limits.body) else {
            return Self.text("The request is larger than \(Limits.body) bytes.", .contentTooLarge)
        }
        guard let form = try? URLEncodedFormDecoder().decode(Form.self, from: String(buffer: body)) else {
            return Self.text("Name the image in a form field, as with `curl --data image=NAME:TAG`.", .badRequest)
        }
        let release = ReleaseRequest(
            stack: stack,
            token: words[1],
            image: form.image,
            service: form.service,
            id: form.id ?? String(UInt64.random(in: .min ... .max), radix: 16),
            isAnonymous: form.id == nil
        )
        if let problem = release.problem { return Self.text(problem, .badRequest) }
        return await start(release)
    }

    private func start(_ request: ReleaseRequest) async -> Response {
        let end = time.now() + Limits.firstResponse
        repeat {
            switch await ask(request) {
            case .refusal(let status, let text): return Self.text(text, status)
            case .status(let status): return response(to: request, status)
            case .silence: try? await time.sleep(.seconds(1))
            }
        } while time.now() < end && !Task.isCancelled
        return Self.text("The Swarm's leader does not respond. Repeat the request.", .serviceUnavailable)
    }

    private func response(to request: ReleaseRequest, _ status: ReleaseStatus) -> Response {
        if let result = Self.result(of: status) {
            return Self.text(result, status.phase == .live ? .ok : .unprocessableContent)
        }
        var following = request
        following.id = status.id
        following.isFollowing = true
        // Caddy and Cloudflare pass on this content type without buffering it.
        return Response(
            status: .ok,
            headers: [.contentType: "text/event-stream; charset=utf-8", .cacheControl: "no-store, no-transform"],
            body: ResponseBody(contentLength: ReleaseReport.length) { [following] writer in
                try await follow(following, from: status, to: &writer)
                try await writer.finish(nil)
            }
        )
    }

    /// Writes the progress and the result. Throws unless the release is live.
    @concurrent private func follow(
        _ request: ReleaseRequest,
        from first: ReleaseStatus,
        to writer: inout any ResponseBodyWriter
    )
        async throws
    {
        var report = ReleaseReport()
        let began = time.now()
        var heard = began
        var reply = Reply.status(first)
        var ending = "The result is not known yet. Repeat the request to learn it."
        following: while !report.isFull, time.now() - heard < Limits.outage {
            var step = "waiting for the Swarm's leader"
            switch reply {
            case .status(let status):
                if let result = Self.result(of: status) {
                    if status.phase == .live {
                        return try await writer.write(ByteBuffer(string: report.success(result)))
                    }
                    ending = result
                    break following
                }
                heard = time.now()
                step = status.text
            case .refusal(_, let text):
                ending = "The result is not known. \(text)"
                break following
            case .silence: break
            }
            if let line = report.progress(step, elapsed: time.now() - began) {
                try await writer.write(ByteBuffer(string: line))
            }
            try await time.sleep(.seconds(1))
            reply = await ask(request)
        }
        try await writer.write(ByteBuffer(string: report.failure(ending)))
        // Let the proxies deliver the last line before they notice the cut.
        try await time.sleep(.milliseconds(500))
        throw NotLive()
    }

    private static func result(of status: ReleaseStatus) -> String? {
        switch status.phase {
        case .live: "Deployed \(status.text)"
        case .failed: "Failed to deploy \(status.text)"
        case .queued, .running: nil
        }
    }

    private func ask(_ request: ReleaseRequest) async -> Reply {
        let wire = request.isFollowing ? quickAgent : agent
        guard let answer = try? await wire.send(.post, TokensAPI.release.target, body: AgentBody.encode(request))
        else { return .silence }
        let status = HTTPResponse.Status(code: answer.status)
        if status.kind == .clientError, status != .misdirectedRequest { return .refusal(status, answer.text) }
        let decoded: ReleaseStatus? = status == .ok ? try? AgentBody.decode(answer.body) : nil
        return decoded.map(Reply.status) ?? .silence
    }

    private static func text(_ text: String, _ status: HTTPResponse.Status) -> Response {
        Response(
            status: status,
            headers: [.contentType: "text/plain; charset=utf-8", .cacheControl: "no-store"],
            body: .init(byteBuffer: ByteBuffer(string: text.visible + "\n"))
        )
    }
}
