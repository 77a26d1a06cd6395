import RouterProtocol
import ServiceLifecycle
import Synchronization
import Systems

/// Hears from each peer every second. One that falls silent is a suspect, and so is one whose agent cannot be reached
/// twice in a row. A suspect is gone for as long as its kernel answers no knock.
struct PeerWatch: Service {
    let peers: Peers
    let suspects: Suspects
    let keeper: TableKeeper
    let refusal: QuickRefusal
    /// How their files are, for the day when they cannot be asked.
    let known: KnownFiles
    /// Hears of each peer's way to the database; nil when its signs end.
    var routing: @Sendable (RoutingNews?, _ peer: String) async -> Void = { _, _ in }
    /// Hears that a host is gone, not just its agent.
    var lost: @Sendable (Peers.Peer) async -> Void = { _ in }
    /// In place of ``Peers/isGone(_:)``.
    var knock: (@Sendable (Peers.Peer) async -> Bool)?
    var clock: any Clock<Duration> = ContinuousClock()

    func run() async throws {
        // One host has no peers to watch, but a service that ends would end the agent.
        guard !peers.all.isEmpty else { return try await gracefulShutdown() }
        await refusal.prepare()
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                for peer in peers.all { group.addTask { await watch(peer) } }
            }
        }
    }

    private func watch(_ peer: Peers.Peer) async {
        var missed = 0
        while !Task.isCancelled {
            missed = await missedNow(peer, before: missed)
            // An agent that is just being restarted is back within the first of these. Knocks take their own time.
            if !suspects.gone.value.contains(peer.address) {
                try? await clock.sleep(for: missed == 0 ? .milliseconds(500) : .seconds(1))
            }
        }
    }

    /// Returns when nothing more is heard from the peer.
    func missedNow(_ peer: Peers.Peer, before: Int) async -> Int {
        if before >= 2 {
            let isGone = await isGone(peer, suspects.gone.value.contains(peer.address) ? 1 : 3)
            await judge(peer, missed: before + 1, isGone: isGone)
            if isGone { return before + 1 }
        }
        let end = await HeartbeatListener(peers: peers).listen(to: peer) { sign in
            if let files = sign.files { known.put(files, of: peer.name, at: peer.address) }
            if let news = sign.routing { await routing(news, peer.name) }
            await judge(peer, missed: 0)
        }
        // Its next connection says everything again.
        await routing(nil, peer.name)
        guard !Task.isCancelled else { return before }
        let missed =
            switch end {
            case .absent: before + 1
            case .ended: 0
            case .silent, .gone: 2
            }
        if end != .ended { await judge(peer, missed: missed, isGone: end == .gone) }
        return missed
    }

    /// Three rounds of knocks take 2 s.
    private func isGone(_ peer: Peers.Peer, _ rounds: Int) async -> Bool {
        for _ in 0..<rounds where await !(knock ?? peers.isGone)(peer) { return false }
        return true
    }

    private func judge(_ peer: Peers.Peer, missed: Int, isGone: Bool = false) async {
        let isNews = suspects.set(peer.address, isSuspect: missed >= 2, isGone: isGone)
        if isNews { await keeper.reconsider() }
        // Renewed well before its minute is over.
        if missed % 20 == 2 { await refusal.refuse(peer.address) }
        guard isNews else { return }
        if missed == 0 { await refusal.admit(peer.address) }
        await keeper.stir()
        if isGone { await lost(peer) }
    }
}
