internal import FoundationEssentials
internal import Hummingbird
internal import NIOCore
internal import RouterProtocol
internal import Systems

/// What the agent answers about the fence, to its peers.
struct FenceHandlers: Sendable {
    let neighbours: Neighbours
    let watch: MountWatch
    let keeper: VolumeKeeper
    let journal: Journal
    /// What heartbeats say of the way to the database.
    let routing: NewsBoard<RoutingNews>

    func add(to router: Router<BasicRequestContext>) {
        let hosts = [neighbours.settings.host] + neighbours.settings.peers.map(\.name)
        router.get("v1/neighbourhood") { _, _ in try Answers.json(await neighbours.seen()) }
        // At once, also while Docker waits for a leader.
        router.get("v1/silent") { _, _ in try Answers.json(neighbours.missed) }
        router.get(RouterPath(Heartbeats.path)) { _, _ in
            Response(
                status: .ok,
                headers: [.contentType: "application/x-ndjson"],
                body: ResponseBody { writer in try await tell(&writer) }
            )
        }
        router.post("v1/isolation") { request, _ in
            let body = try await request.body.collect(upTo: 1 << 12)
            guard
                let notice = try? JSONDecoder().decode(IsolationKeeper.Notice.self, from: Data(body.readableBytesView)),
                // People read them in the journal.
                Set([notice.host, notice.unseen]).isSubset(of: hosts), Sender.isHost(notice.host)
            else { return try Answers.json(Answers.Message(message: "a host is needed"), status: .badRequest) }
            await IsolationKeeper.note(notice, in: journal)
            return try Answers.json([String]())
        }
        router.get("v1/files") { _, _ in try Answers.json(await watch.status) }
        router.post("v1/volumes/yield") { request, _ in
            let body = try await request.body.collect(upTo: 1 << 20)
            guard let order = try? JSONDecoder().decode(Neighbours.Yield.self, from: Data(body.readableBytesView)),
                VolumeName.isValid(order.volume)
            else {
                return try Answers.json(Answers.Message(message: "a volume is needed"), status: .badRequest)
            }
            return try Answers.json(Neighbours.Reply(answer: await answer(on: order.volume)))
        }
    }

    @concurrent private func tell(_ writer: inout any ResponseBodyWriter) async throws {
        let (number, signal) = routing.enrol()
        defer { routing.leave(number) }
        try await Heartbeats.tell {
            Heartbeat(files: await watch.status, routing: routing.value)
        } wait: {
            try await Beat.wait(for: signal)
        } write: {
            try await writer.write($0)
        }
    }

    /// Whoever asks waits two seconds; what takes longer may come to pass all the same, and shows in the lock.
    private func answer(on volume: String) async -> Handover.Answer {
        switch try? await keeper.yield(volume) {
        case .free?: .letGo
        case .unsure?: .unsure
        // Its lock could not be broken: it is as good as held.
        case .held?, nil: .held
        }
    }
}
