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
    /// Whether an interrupted run has left nothing to do but to start the users.
    private let isRenamed: Bool

    private var name: String { replacement.name }
    var pending: PendingSwap? { .replacement(of: name, by: replacement.other, on: host) }

    init(_ replacement: Replacement, via access: StoreAccess) async throws {
        let services = try await access.services()
        let all = try await Self.volumes(onceFree: replacement.other, services: services, access)
        let earlier = PendingSwap.all(among: services).filter { $0.volumes.contains(replacement.name) }
        let renamed = earlier.first { swap in
            let hasOther = all.volumes.contains { $0.name == replacement.other && $0.host == swap.host }
            let isSame = swap.other == replacement.other && [nil, swap.host].contains(replacement.host)
            return isSame && !hasOther && swap.missingVolume(among: all) == nil
        }
        if let renamed {
            host = renamed.host
        } else {
            host = try Self.checkedSource(of: replacement, among: all, services: services, access).host
        }
        // Jobs are left alone, because a migration would run again on the data that was put back.
        users = services.filter { !$0.isJob && $0.mounts(volume: replacement.name) }.map(\.spec.name).sorted()
        continuesEarlierRun = !earlier.isEmpty
        isRenamed = renamed != nil
        self.replacement = replacement
        self.access = access
        existed = has(replacement.name, all)
    }

    /// Lists the volumes. The containers of a stack that was removed just now get a minute to go away.
    private static func volumes(onceFree other: String, services: [Docker.Service], _ access: StoreAccess) async throws
        -> EstateVolumes
    {
        let hasOwner = services.contains { $0.mounts(volume: other) }
        return try await access.time.poll(within: .seconds(60), every: .seconds(1), telling: { access.say($0) }) {
            let all = try await access.hosts.ask(VolumesAPI.estate)
            let isUsed = all.volumes.contains { $0.name == other && !$0.users.isEmpty }
            return isUsed && !hasOwner
                ? .waiting("waiting for the containers that use \(other) to go away") : .done(all)
        } late: { _ in
            try await access.hosts.ask(VolumesAPI.estate)
        }
    }

    /// Returns the volume that is to take the name, unless something may be using it.
    private static func checkedSource(
        of replacement: Replacement,
        among all: EstateVolumes,
        services: [Docker.Service],
        _ access: StoreAccess
    ) throws -> VolumeStatus {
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
        if let owner = services.filter({ $0.mounts(volume: other.name) }).map(\.spec.name).min() {
            throw Failure(
                .refused,
                "the volume \(other.name) belongs to the service \(owner)",
                next: "take its stack or service away first"
            )
        }
        return other
    }

    func run() async throws -> String {
        if isRenamed { return "\(name) is in place and \(replacement.other) is gone, so nothing was left to rename" }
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
            next: pending.map { "its services stay stopped until `\($0.command)` has finished" }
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
