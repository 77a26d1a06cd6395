import EngineTypes
import Engines
import Estate
import FoundationEssentials
import Logging
import Planning
import Systems

/// Stores each stack's ``ReleaseHistory`` in a numbered Swarm config. Each change creates the config with the next
/// number. Swarm rejects duplicate names, so two agents cannot overwrite each other's changes.
actor ReleaseStore {
    /// The current step of a release, which the leader keeps in memory for the commands that wait for it.
    struct Activity: Sendable {
        var number: Int
        var step: String?
        var isMoving = false
        var pulling: [String] = []
    }

    private static let attempts = 4

    nonisolated let vault: ReleaseVault
    private let lock = KeyedLock()
    /// The histories as last read, by stack. Only the leader's agent reads them all.
    private(set) var known: [String: ReleaseHistory] = [:]
    private(set) var isComplete = false
    private var activities: [String: Activity] = [:]
    private var followed: Set<String> = []
    private var changes = 0

    init(vault: ReleaseVault) { self.vault = vault }

    private nonisolated var docker: Docker.Client { vault.docker }

    /// Reads the histories of all stacks, unless one changes meanwhile.
    func refresh() async throws {
        let before = changes
        let all: [ReleaseHistory] = try await docker.releaseHistories()
        for history in all where before == changes || known[history.stack] == nil { known[history.stack] = history }
        if before == changes { known = known.filter { entry in all.contains { $0.stack == entry.key } } }
        isComplete = true
    }

    func forget() {
        known = [:]
        activities = [:]
        isComplete = false
    }

    func read(_ stack: String) async throws -> ReleaseHistory { try await change(stack) { _ in } }

    /// Edits a history. The edit runs again if another agent has changed the history first.
    @discardableResult
    func change(_ stack: String, _ edit: @Sendable (inout ReleaseHistory) async throws -> Void) async throws
        -> ReleaseHistory
    {
        try await lock.take(stack) {
            for _ in 1..<Self.attempts {
                do { return try await readAndWrite(stack, edit) } catch let failure as Docker.Failure
                    where failure.code == .conflict
                { continue }
            }
            return try await readAndWrite(stack, edit)
        }
    }

    private func readAndWrite(_ stack: String, _ edit: @Sendable (inout ReleaseHistory) async throws -> Void)
        async throws -> ReleaseHistory
    {
        let stored = try await docker.numbered(labelled: "\(Labels.releases)=\(stack)")
        let old: ReleaseHistory =
            try stored.last.map { try StatusCoding.decoder().decode(ReleaseHistory.self, from: Data($0.content)) }
            ?? ReleaseHistory(stack: stack)
        var new = old
        try await edit(&new)
        if new != old {
            let json: Data = try StatusCoding.encoder().encode(new)
            // Times are stored in whole seconds, and callers compare the result with later readings.
            new = try StatusCoding.decoder().decode(ReleaseHistory.self, from: json)
            try await docker.create(
                config: Self.name(of: stack, (stored.last?.number ?? 0) + 1),
                Array(json),
                labels: .object([Labels.releases: .string(stack)])
            )
            let dropped: [Int] = old.releases.map(\.number).filter { new[$0] == nil }
            await remove(configs: stored.map(\.number), releases: dropped, of: stack)
        }
        changes += 1
        known[stack] = new.latest == nil ? nil : new
        return new
    }

    /// Deletes the history of a stack that has been removed, unless it is being deployed again.
    func remove(_ stack: String) async throws {
        try await lock.take(stack) {
            let history = try await readAndWrite(stack) { _ in }
            guard history.active == nil, try await docker.services(of: stack).isEmpty else { return }
            let stored = try await docker.numbered(labelled: "\(Labels.releases)=\(stack)")
            await remove(configs: stored.map(\.number), releases: history.releases.map(\.number), of: stack)
            known[stack] = nil
        }
    }

    private func remove(configs: [Int], releases: [Int], of stack: String) async {
        await Logger.agent.attempt("removing old records of the releases of \(stack)") {
            for number in releases { try await vault.remove(number, of: stack) }
            for number in configs { try await docker.remove(config: Self.name(of: stack, number)) }
        }
    }

    /// Swarm limits a name to 64 characters.
    private static func name(of stack: String, _ number: Int) -> String {
        "trivet_releases_\(Digest.sha256(stack).prefix(12))_\(number)"
    }

    /// Returns the stacks with an active release that nobody follows yet. The caller must follow them.
    func claimActive() -> [String] {
        let stacks: [String] = known.filter { $0.value.active != nil && !followed.contains($0.key) }.keys.sorted()
        followed.formUnion(stacks)
        return stacks
    }

    func unclaim(_ stack: String) {
        followed.remove(stack)
        activities[stack] = nil
    }

    func note(_ activity: Activity, of stack: String) { activities[stack] = activity }

    var underWay: Set<String> { Set(known.filter { $0.value.latest?.isUnderWay == true }.keys) }

    /// The latest release of each stack, from the histories as last read.
    var progress: [ReleaseProgress] {
        known.values.sorted { $0.stack < $1.stack }.compactMap { (history: ReleaseHistory) -> ReleaseProgress? in
            guard let release = history.latest else { return nil }
            var progress = ReleaseProgress(release, in: history)
            progress.log = release.fault?.log.flatMap(vault.open).map { String(decoding: $0, as: UTF8.self) }
            if let activity = activities[history.stack], activity.number == release.number {
                progress.step = activity.step
                progress.isMoving = activity.isMoving
                progress.pulling = activity.pulling
            }
            return progress
        }
    }
}
