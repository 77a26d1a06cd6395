import Logging

/// Runs work that only one agent of the estate does: the one whose Docker leads the Swarm.
///
/// Two agents can both believe that they lead for a moment, so every pass must be safe to run twice.
struct LeaderTask: Sendable {
    var logger = Logger.agent
    let isLeader: @Sendable () async -> Bool

    /// Repeats a pass until the task is cancelled. A pass that fails is logged, and the next one runs as usual.
    ///
    /// - Parameters:
    ///   - work: names the pass in the log.
    ///   - startsAtOnce: whether the first pass runs without a wait.
    ///   - wait: returns when the next pass is due.
    ///   - follow: runs instead of the pass on all other agents, usually to drop what only a leader may report.
    func run(
        _ work: String,
        startsAtOnce: Bool = false,
        after wait: () async throws -> Void,
        leading pass: () async throws -> Void,
        following follow: () async -> Void = {}
    ) async {
        if startsAtOnce { await runOnce(work, leading: pass, following: follow) }
        while (try? await wait()) != nil { await runOnce(work, leading: pass, following: follow) }
    }

    func runOnce(_ work: String, leading pass: () async throws -> Void, following follow: () async -> Void = {}) async {
        if await isLeader() { await logger.attempt(work, pass) } else { await follow() }
    }
}
