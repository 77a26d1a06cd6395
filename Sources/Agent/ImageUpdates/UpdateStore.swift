import Engines
import Estate
import FoundationEssentials
import Hosts
import Logging
import Systems

/// Stores ``ImageUpdateState`` in a numbered Swarm config. Each change creates the config with the next number. Swarm
/// rejects duplicate names, so a former leader cannot overwrite newer state.
actor UpdateStore {
    nonisolated let docker: Docker.Client
    private let registry: String?
    private let directory: String
    /// The state as last read, or nil if it has not been read since this host became the Swarm leader.
    private(set) var known: ImageUpdateState?
    private(set) var knownUnits: [UpdateUnit] = []
    private let lock = KeyedLock()
    /// The progress message of each running update, keyed by the name of the ``UpdateUnit``.
    private(set) var progress: [String: String] = [:]
    /// Whether rebalancing is currently moving a task.
    private(set) var isMoving = false
    /// The stacks whose releases are under way.
    private var releasing: Set<String> = []
    /// Raised when an update or a release may need the leader's attention.
    nonisolated let begun = WakeSignal()
    private var allowance = ReleaseAllowance()

    init(docker: Docker.Client, registry: String?, directory: String = ImageUpdatesSystem.directory) {
        self.docker = docker
        self.registry = registry
        self.directory = directory
    }

    nonisolated var stacks: [StackUpdates] {
        ((try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []).filter { $0.hasSuffix(".json") }
            .sorted().compactMap { HostFile.json(StackUpdates.self, at: "\(directory)/\($0)") }
    }

    nonisolated var logins: [String: Docker.Login] {
        Stack.logins(HostFile.text("\(directory)/logins") ?? "{}").reduce(into: [:]) {
            $0[ImageReference("\($1.key)/any").server] = $1.value
        }
    }

    func units() async throws -> [UpdateUnit] {
        let stacks = stacks
        knownUnits =
            stacks.isEmpty
            ? [] : UpdateUnit.all(stacks, among: try await docker.services(), registry: registry, logins: logins)
        return knownUnits
    }

    /// Returns the units whose registries are checked without a request. Without any policy, it does not ask Docker.
    func polledUnits() async throws -> [UpdateUnit] {
        guard stacks.contains(where: \.hasPolicy) else { return [] }
        return try await units().filter(\.isPolled)
    }

    func fixedUnits() async throws -> [UpdateUnit] {
        let stacks = stacks.filter { $0.fixedUnits != nil }
        guard !stacks.isEmpty else { return [] }
        return UpdateUnit.fixed(stacks, among: try await docker.services())
    }

    func read() async throws -> ImageUpdateState { try await change { _ in } }

    @discardableResult
    func change(_ edit: @Sendable (inout ImageUpdateState) throws -> Void) async throws -> ImageUpdateState {
        try await lock.take(Labels.updates) { try await readAndWrite(edit) }
    }

    private func readAndWrite(_ edit: @Sendable (inout ImageUpdateState) throws -> Void) async throws
        -> ImageUpdateState
    {
        let stored = try await docker.numbered(labelled: Labels.updates)
        let old =
            try stored.last.map { try StatusCoding.decoder().decode(ImageUpdateState.self, from: Data($0.content)) }
            ?? ImageUpdateState()
        var new = old
        try edit(&new)
        if new != old {
            let content = Array(try StatusCoding.encoder().encode(new))
            try await docker.create(
                config: "trivet_updates_\((stored.last?.number ?? 0) + 1)",
                content,
                labels: [Labels.updates: ""]
            )
            for old in stored {
                await Logger.agent.attempt("removing an old record of updates") {
                    try await docker.remove(config: "trivet_updates_\(old.number)")
                }
            }
        }
        known = new
        return new
    }

    func forget() {
        known = nil
        knownUnits = []
        progress = [:]
        releasing = []
    }

    func note(releasing stacks: Set<String>) { releasing = stacks }

    /// Whether no task is being moved, and no release is under way.
    var isIdle: Bool { !isMoving && releasing.isEmpty }

    func note(_ words: String?, of unit: String) { progress[unit] = words }

    /// Throws a ``ReleaseRefusal`` if the token has requested too many releases.
    func countRelease(by token: DeployToken, now: Duration) throws { try allowance.spend(for: token, now: now) }

    /// Blocks updates while rebalancing moves a task. Returns false if an update or another move is in progress.
    func beginMove() -> Bool {
        guard isIdle, progress.isEmpty, known?.active.isEmpty ?? true else { return false }
        isMoving = true
        return true
    }

    func endMove() { isMoving = false }

    /// Each service's update information for `trivet status`, computed from cached state only.
    var images: [String: ServiceStatus.Images]? {
        guard let known else { return nil }
        return knownUnits.reduce(into: [:]) { all, unit in
            var images = ServiceStatus.Images()
            let offer = known.offer(for: unit)
            images.new = offer?.change
            images.link = offer?.link
            images.refusal = offer.flatMap { known.refusal(of: $0.image, in: unit.settings.stack)?.reason }
            images.canGoBack = known.runs[unit.name]?.offer.image == unit.image
            for service in unit.services where images != ServiceStatus.Images() { all[service.spec.name] = images }
        }
    }
}
