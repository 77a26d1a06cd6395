import AgentAPI
import EngineTypes
import Estate
import Planning
import Systems

/// Renames two volumes, so that one takes the place of the other.
struct VolumeExchange: DataExchange {
    let users: [String]
    private let replacement: Replacement
    private let access: StoreAccess
    /// The host that has both volumes; nil on CephFS.
    private let host: String?
    /// Whether a volume had the name before.
    private var existed = false
    /// Whether an interrupted run has left users stopped. It may have set the volume aside.
    private let continuesEarlierRun: Bool

    private var name: String { replacement.name }

    init(_ replacement: Replacement, via access: StoreAccess) async throws {
        let all = try await access.hosts.ask(VolumesAPI.estate)
        let other = try all.find(replacement.other, host: replacement.host, report: access.say)
        if let refusal = VolumeStatus.refusal(of: other.name, usedBy: other.users) { throw refusal }
        if other.host == nil, let silent = all.missing.keys.min() {
            throw Failure(
                .refused,
                "\(silent) cannot say whether it uses \(replacement.name)",
                host: silent,
                words: all.missing[silent],
                next: "trivet status"
            )
        }
        let services = try await access.services()
        if let owner = services.filter({ $0.mounts(volume: other.name) }).map(\.spec.name).min() {
            throw Failure(
                .refused,
                "the volume \(other.name) belongs to the service \(owner)",
                next: "take its stack or service away first"
            )
        }
        // Jobs are left alone, because a migration would run again on the data that was put back.
        users = services.filter { !$0.isJob && $0.mounts(volume: replacement.name) }.map(\.spec.name).sorted()
        continuesEarlierRun = services.contains {
            $0.mounts(volume: replacement.name) && $0.spec.labels?[Labels.held] != nil
        }
        host = other.host
        self.replacement = replacement
        self.access = access
        existed = has(replacement.name, all)
    }

    func run() async throws -> String {
        try access.checkInterruption(of: replacement)
        access.say("\(replacement.other) takes the place of \(name)")
        try await rename()
        return "\(name) is replaced"
            + (existed ? "; `trivet volume replace \(name) \(replacement.aside)` undoes it" : "")
    }

    /// A service that starts without its volume gets an empty one.
    func obstacleToRestart(after failure: Failure) async -> Failure? {
        let mayBeGone = existed ? failure.kind != .interrupted : continuesEarlierRun
        guard mayBeGone, !has(name, await volumesSoon()) else { return nil }
        return Failure(
            .failed,
            existed
                ? "\(name) may be in \(replacement.aside) now" : "\(name) is missing since an interrupted replacement",
            next: "`trivet volume list` tells; when \(name) is there, `trivet apply` starts what uses it"
        )
    }

    /// The agent refuses while containers are still ending, so the request is repeated for a minute.
    private func rename() async throws {
        let order = VolumeOrder(
            volume: name,
            who: access.operatorName,
            other: replacement.other,
            aside: replacement.aside
        )
        var candidates = ArraySlice(host.map { [$0] } ?? access.hosts.reachable)
        var last = Failure(.unreachable, "no host can replace \(name)", next: "trivet status")
        try await access.time.poll(within: .seconds(60), every: .seconds(1), telling: { access.say("waiting: \($0)") })
        {
            guard let host = candidates.first else { throw last }
            do {
                // A mount by Docker that is under way can delay it for this long.
                let reply = try await access.hosts.ask(VolumesAPI.replace, order, of: [host], within: 150)
                guard let failure = reply.failure else { return .done(()) }
                guard failure.kind == .refused, !access.isStopping() else { throw failure }
                last = failure
                return .waiting(failure.what)
            } catch let failure as Failure where failure.isLostAnswer {
                let now = await volumesSoon()
                if has(name, now), !has(replacement.other, now) { return .done(()) }
                last = failure
                candidates.removeFirst()
                return .again
            }
        } late: { _ in
            throw last
        }
    }

    /// Nil when no agent responds for half a minute.
    private func volumesSoon() async -> EstateVolumes? {
        try? await access.time.poll(within: .seconds(30), every: .seconds(1)) {
            (try? await access.hosts.ask(VolumesAPI.estate)).map { .done($0) } ?? .waiting(nil)
        } late: { _ in
            nil
        }
    }

    private func has(_ name: String, _ all: EstateVolumes?) -> Bool {
        all?.volumes.contains { $0.name == name && ($0.host == nil || $0.host == host) } ?? false
    }
}
