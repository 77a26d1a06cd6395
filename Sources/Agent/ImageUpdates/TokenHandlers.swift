import AgentAPI
import Engines
import Estate
import FoundationEssentials
import HTTPTypes
import Hosts
import Hummingbird
import NIOCore
import Planning
import Systems
import Timeouts

/// Serves deploy tokens and their releases. See docs/internals/updates.md, "Releases".
struct TokenHandlers: Sendable {
    let controller: UpdateController
    /// Keeps a stack's releases in the order of their arrival, however long the registry takes for each.
    private let arrivals = KeyedLock()

    private var context: AgentContext { controller.starter.context }
    private var store: UpdateStore { controller.starter.store }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(TokensAPI.tokens) { _ in
            (try await store.read().tokens ?? []).map { stored in
                var token = stored
                token.hash = nil
                return token
            }
        }
        router.accept(TokensAPI.createToken) { try await create($0.body()) }
        router.accept(TokensAPI.revokeToken) { try await revoke($0.body()) }
        router.serveRaw(TokensAPI.release) { call in
            guard await context.leader.isLeader() else { return Self.noLeader }
            return try await respond(to: call.body())
        }
    }

    func addConsoleRoutes(to router: Router<BasicRequestContext>) {
        router.serveRaw(TokensAPI.release) { call in
            let request = try await call.body()
            return await context.leader.isLeader() ? try await respond(to: request) : await forward(request)
        }
    }

    private func create(_ token: DeployToken) async throws {
        let isOpen = try await store.units().contains {
            $0.settings.stack == token.stack && $0.settings.policy == .token
        }
        guard isOpen, context.settings.takesReleases == true else {
            let message = "no service of \(token.stack) is deployed with `update: token` yet; run `trivet apply`"
            throw AgentResponses.Refusal(.conflict, message)
        }
        try await store.change { memory in
            let tokens = memory.tokens ?? []
            guard !tokens.contains(where: { $0.name == token.name }), tokens.count < DeployToken.limit else {
                throw AgentResponses.Refusal(
                    .conflict,
                    "the name \(token.name) is taken, or the estate has too many tokens"
                )
            }
            memory.tokens = tokens + [token]
        }
        await context.journal.note(
            who: token.creator,
            what: "trivet token create",
            subject: token.stack,
            detail: token.name
        )
    }

    private func revoke(_ revocation: TokenRevocation) async throws {
        try await store.change { memory in
            guard memory.revoke(token: revocation.name, now: TaskClock.date) else {
                throw AgentResponses.Refusal(.notFound, "the estate has no token \(revocation.name)")
            }
        }
        await context.journal.note(who: revocation.who, what: "trivet token revoke", subject: revocation.name)
    }

    private static var noLeader: Response {
        AgentResponses.text("The Swarm has no leader at the moment.", status: .misdirectedRequest)
    }

    /// Sends the request to all peers, because a worker does not know the leader and a lost leader never responds.
    private func forward(_ request: ReleaseRequest) async -> Response {
        let peers = context.peers
        let deadline: Duration = request.isFollowing ? .seconds(4) : .seconds(20)
        return await withTaskGroup(of: Wire.Response?.self) { group in
            for peer in peers.all {
                group.addTask { try? await peers.send(TokensAPI.release, request, to: peer, within: deadline) }
            }
            defer { group.cancelAll() }
            for await case let answer? in group where answer.status != HTTPResponse.Status.misdirectedRequest.code {
                return AgentResponses.text(answer.text, status: .init(code: answer.status))
            }
            return Self.noLeader
        }
    }

    private func respond(to request: ReleaseRequest) async throws -> Response {
        do {
            return try AgentResponses.json(await status(of: release(for: request)))
        } catch let refusal as ReleaseRefusal {
            let status: HTTPResponse.Status =
                switch refusal.kind {
                case .unknownToken: .unauthorized
                case .forbidden: .forbidden
                case .invalid: .unprocessableContent
                case .tooFrequent: .tooManyRequests
                case .unavailable: .init(code: 424, reasonPhrase: "Failed Dependency")
                }
            return AgentResponses.text(refusal.text, status: status)
        }
    }

    /// Returns the release that the request has started before, or starts it.
    private func release(for request: ReleaseRequest) async throws -> TokenRelease {
        if let problem = request.problem { throw ReleaseRefusal(.invalid, problem) }
        // A wrong token is refused from memory, so that a flood of them puts no load on the Swarm.
        if let known = await store.known { _ = try known.token(of: request) }
        let memory = try await store.read()
        let token = try memory.token(of: request)
        guard request.isFollowing else { return try await arrivals.take(request.stack) { try await accept(request) } }
        let unit: String? = request.service == nil ? nil : try? request.unit(among: try await store.units()).name
        guard let release = memory.release(for: request, by: token, of: unit) else {
            throw ReleaseRefusal(.invalid, "The estate no longer knows this release. See `trivet events`.")
        }
        return release
    }

    private func accept(_ request: ReleaseRequest) async throws -> TokenRelease {
        let unit = try request.unit(among: try await store.units()).name
        let before = try await store.read()
        let sender = try before.token(of: request)
        if let known = before.release(for: request, by: sender, of: unit) { return known }
        try await store.countRelease(by: sender, now: controller.time.now())
        let found = try await resolve(request.image)
        let after = try await store.change { memory in
            let token = try memory.token(of: request)
            memory.enqueue(request, by: token, for: unit, image: found.image, facts: found.facts, now: TaskClock.date)
        }
        guard let release = after.releases?.last(where: { $0.unit == unit }) else { throw ReleaseRefusal.unknownToken }
        if release.id == request.id {
            await context.journal.note(who: release.who, what: "release requested", subject: unit, detail: found.image)
        }
        return release
    }

    private func resolve(_ text: String) async throws -> (image: String, facts: ImageFacts) {
        guard let image = ReleaseImage(text) else { throw ReleaseRefusal(.invalid, "The image's name is not valid.") }
        let server = image.named.server
        do {
            return try await controller.starter.watch.resolve(image)
        } catch Registry.Failure.missing {
            let advice = "Push it first, and check the login under `registries`."
            throw ReleaseRefusal(.invalid, "The registry does not have \(text), or denies access to it. \(advice)")
        } catch let failure as Registry.Failure {
            let words = RegistryBackoff(failure, of: server, after: nil, now: .zero).words
            throw ReleaseRefusal(.unavailable, "The image cannot be looked up: \(words)")
        }
    }

    /// Describes a release, and wakes the loop that is due to work on it, which a new leader may not have run yet.
    private func status(of release: TokenRelease) async -> ReleaseStatus {
        var text = release.outcome
        if text == nil { text = await store.progress[release.unit] }
        if release.phase == .queued {
            controller.offered.raise()
            if let busy = await store.known?.active.keys.min() { text = "waiting for an earlier update of \(busy)" }
            if let holder = ApplyLock.holder { text = "waiting for `\(holder.what)` to end" }
        } else if release.phase == .running, text == nil {
            store.begun.raise()
        }
        return ReleaseStatus(id: release.id, phase: release.phase, text: "\(release.unit): \(text ?? "preparing")")
    }
}
