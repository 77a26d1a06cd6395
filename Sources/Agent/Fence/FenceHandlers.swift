import AgentAPI
import FoundationEssentials
import Hummingbird
import Logging
import NIOCore
import RouterProtocol
import Systems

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
        router.serve(FenceAPI.neighbourhood) { _ in await neighbours.seen() }

        router.serve(FenceAPI.silentHosts) { _ in neighbours.missed }
        router.serveRaw(FenceAPI.heartbeats) { _ in
            Response(
                status: .ok,
                headers: [.contentType: "application/x-ndjson"],
                body: ResponseBody { writer in try await tell(&writer) }
            )
        }
        router.serve(FenceAPI.isolation) { call in
            guard
                let notice = try? await call.body(),
                // People read them in the journal.
                Set([notice.host, notice.unseen]).isSubset(of: hosts), Sender.isHost(notice.host)
            else { throw Answers.Refusal(.badRequest, "a host is needed") }
            await IsolationKeeper.note(notice, in: journal)
            return [String]()
        }
        router.serve(StorageAPI.host) { _ in await watch.status }
        router.serve(FenceAPI.yield) { call in
            guard let order = try? await call.body(),
                VolumeName.isValid(order.volume)
            else {
                throw Answers.Refusal(.badRequest, "a volume is needed")
            }
            return YieldResponse(answer: await answer(on: order.volume))
        }
    }

    @concurrent private func tell(_ writer: inout any ResponseBodyWriter) async throws {
        let subscription = routing.enrol()
        defer { routing.leave(subscription.number) }
        try await Heartbeats.tell {
            Heartbeat(files: await watch.status, routing: routing.value)
        } wait: {
            try await Beat.wait(for: subscription.signal)
        } write: {
            try await writer.write($0)
        }
    }

    /// Whoever asks waits two seconds; what takes longer may come to pass all the same, and shows in the lock.
    private func answer(on volume: String) async -> Handover.Answer {
        switch await Logger.agent.attempt("giving up the volume \(volume)", { try await keeper.yield(volume) }) {
        case .free?: .letGo
        case .unsure?: .unsure
        // Its lock could not be broken: it is as good as held.
        case .held?, nil: .held
        }
    }
}
