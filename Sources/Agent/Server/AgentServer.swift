internal import Engines
internal import FoundationEssentials
internal import Hummingbird
internal import NIOCore
internal import Platform
internal import Systems

/// What an agent answers, on its Unix socket and to its peers alike.
struct AgentServer: Sendable {
    let status: StatusReader
    let keeper: TableKeeper
    let journal: Journal
    let logs: LogSource
    let metrics: Metrics
    let parts: [any AgentPart]

    /// - Parameter isForPeers: over the network nothing changes a host but what agents tell each other, and that is little: docs/design/security.md,
    ///   "What a stolen host certificate can do", lists it. All other orders arrive on the socket, which root alone may open.
    func router(isForPeers: Bool) -> Router<BasicRequestContext> {
        let router = Router()
        if isForPeers {
            router.add(middleware: PeersOnly(orders: parts.reduce(into: ["/v1/hint"]) { $0.formUnion($1.peerOrders) }))
        }
        router.get("healthz") { _, _ in Answers.text("ok\n") }
        router.get("metrics") { _, _ in await metrics.answer() }
        addStatus(to: router)
        addRoutes(to: router)
        addEvents(to: router)
        for part in parts { part.addRoutes(to: router, isForPeers: isForPeers) }
        router.get("v1/logs") { request, _ in try await Answers.guarded { try await follow(request) } }
        return router
    }

    /// For a process that strangers talk to: what its pages show, and what the parts have for it.
    func routerForConsole() -> Router<BasicRequestContext> {
        let router = Router()
        for part in parts { part.addConsoleRoutes(to: router) }
        let all = self.router(isForPeers: true).buildResponder()
        for page in ["", "/containers", "/events", "/alerts", "/backups", "/volumes", "/day", "/stir"] {
            router.get("v1/estate\(page)") { try await all.respond(to: $0, context: $1) }
        }
        router.get("v1/logs") { try await all.respond(to: $0, context: $1) }
        return router
    }

    private func addStatus(to router: Router<BasicRequestContext>) {
        router.get("v1/status") { _, _ in try Answers.json(await status.host()) }
        router.get("v1/docker/start") { _, _ in try Answers.json(DockerProcess.running?.noted) }
        router.get("v1/estate") { request, _ in
            let isFollowed = request.uri.queryParameters["followed"] == "true"
            return try Answers.json(await status.estate(isFollowed: isFollowed))
        }
        router.get("v1/estate/stir") { _, _ in
            try await keeper.awaitStir(upTo: .seconds(4))
            return Response(status: .noContent)
        }
        router.get("v1/estate/storage") { _, _ in
            guard let report = await status.storageReport() else {
                return try Answers.json(
                    Answers.Message(message: "this host does not know of volumes yet; `trivet apply` tells it"),
                    status: .serviceUnavailable
                )
            }
            return try Answers.json(report)
        }
        router.get("v1/estate/containers") { _, _ in try Answers.json(await status.estateContainers()) }
        router.get("v1/containers") { _, _ in
            try await Answers.guarded { try Answers.json(try await status.containers()) }
        }
        router.get("v1/services") { request, _ in
            try await Answers.guarded {
                try Answers.json(try await request.isLocal ? status.localServices() : status.services())
            }
        }
    }

    private func addRoutes(to router: Router<BasicRequestContext>) {
        router.get("v1/routes") { request, _ in
            guard let table = await keeper.current() else { return try Answers.json([RouteStatus]()) }
            guard request.uri.queryParameters["check"] == "true" else { return try Answers.json(table.statuses) }
            return try Answers.json(await UpstreamCheck(patience: 0).statuses(of: table))
        }
        // Only a manager's table is worth handing on: a worker's is handed on already.
        router.get("v1/table") { request, _ in
            guard let table = await keeper.current(), await keeper.lastReading() != nil || !request.isLocal else {
                return try Answers.json(Answers.Message(message: "not a manager"), status: .serviceUnavailable)
            }
            return try Answers.json(table)
        }
        router.get("v1/ports") { _, _ in
            try await Answers.guarded { try Answers.json(try await status.ports.local()) }
        }
        router.post("v1/hint") { request, _ in
            let body = try await request.body.collect(upTo: 1 << 20)
            let hint = try? JSONDecoder().decode(Hint.self, from: Data(body.readableBytesView))
            if let hint, !hint.gone.isEmpty {
                await keeper.depart(hint.gone, on: Sender.address(in: status.settings))
            }
            await keeper.stir()
            return Response(status: .noContent)
        }
    }

    private func addEvents(to router: Router<BasicRequestContext>) {
        router.get("v1/events") { request, _ in
            try await Answers.guarded {
                try Answers.json(try await journal.entries(since: request.since, limit: request.limit))
            }
        }
        router.get("v1/estate/events") { request, _ in
            try await Answers.guarded { try Answers.json(try await estateEvents(request)) }
        }
        router.post("v1/events") { request, _ in
            let body = try await request.body.collect(upTo: 1 << 20)
            guard let note = try? JSONDecoder().decode(JournalNote.self, from: Data(body.readableBytesView)) else {
                return try Answers.json(
                    Answers.Message(message: "who, what, subject and detail are needed"),
                    status: .badRequest
                )
            }
            return try await Answers.guarded {
                try await journal.record(note)
                return Response(status: .noContent)
            }
        }
    }

    private func estateEvents(_ request: Request) async throws -> EstateEvents {
        let since = request.since.map { "&since=\(Int($0.timeIntervalSince1970))" } ?? ""
        let path = "/v1/events?limit=\(request.limit)\(since)"
        async let others: [(peer: Peers.Peer, answer: Result<[JournalEntry], Peers.Failure>)] = status.peers.ask(path)
        var merged = EstateEvents(events: try await journal.entries(since: request.since, limit: request.limit))
        for (peer, answer) in await others {
            switch answer {
            case .success(let events): merged.events += events
            case .failure(let failure): merged.missing[peer.name] = failure.description
            }
        }
        merged.events.sort { ($0.time, $0.host, $0.id) > ($1.time, $1.host, $1.id) }
        merged.events = Array(merged.events.prefix(request.limit))
        return merged
    }

    private func follow(_ request: Request) async throws -> Response {
        let query = request.uri.queryParameters
        // They become a part of Docker's addresses.
        guard
            [query["service"], query["container"]].allSatisfy({ $0.map { ConsolePeople.isPlain(String($0)) } ?? true })
        else {
            throw Answers.NotFound(message: "there is no service or container of this name")
        }
        // Command lines of older versions hand on what people wrote.
        let since = query["since"].flatMap { LogTime(asked: String($0), now: Date()) }
        guard since != nil || query["since"] == nil else {
            return try Answers.json(Answers.Message(message: "since= takes seconds since 1970"), status: .badRequest)
        }
        let options = Docker.LogOptions(
            follow: query["follow"].map { $0 == "true" || $0 == "1" } ?? false,
            tail: query["tail"].flatMap { Int($0) },
            since: since?.seconds
        )
        let isLive = query["live"] == "true"
        let found = try await logs.find(
            LogSource.Request(
                service: query["service"].map(String.init),
                container: query["container"].map(String.init),
                options: options,
                isLive: isLive,
                isLocal: request.isLocal
            )
        )
        let body = request.body
        return Response(
            status: .ok,
            headers: [.contentType: "application/x-ndjson"],
            body: ResponseBody { writer in
                try await send(found, isLive: isLive, of: body, to: &writer)
                try await writer.finish(nil)
            }
        )
    }
}

extension Request {
    /// A peer asks; an answer that would need other peers is not wanted.
    var isLocal: Bool { uri.queryParameters["local"] == "true" }

    /// `since=` seconds since 1970.
    var since: Date? {
        uri.queryParameters["since"].flatMap { Double($0) }.flatMap {
            (0...1e11).contains($0) ? Date(timeIntervalSince1970: $0) : nil
        }
    }

    var limit: Int { max(0, min(uri.queryParameters["limit"].flatMap { Int($0) } ?? 100, 10_000)) }
}
