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
    /// The host that stores both the current and the replacement volume, or nil if they are on CephFS, which all hosts
    /// share.
    private let host: String?
    /// Whether the volume to replace existed when the exchange was prepared.
    private var existed = false
    /// Whether an interrupted run has already renamed both volumes, so that only the services remain to be started.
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
        // Find the services to stop and restart. Leave out jobs, because restarting one would rerun it (a schema
        // migration, for example) on the restored data.
        users = services.filter { !$0.isJob && $0.mounts(volume: replacement.name) }.map(\.spec.name).sorted()
        isRenamed = renamed != nil
        self.replacement = replacement
        self.access = access
        existed = has(replacement.name, all)
    }

    /// Lists the volumes. It waits up to a minute for the containers of a removed stack to release `other`, and for
    /// slow agents to report whether they use it.
    private static func volumes(onceFree other: String, services: [Docker.Service], _ access: StoreAccess) async throws
        -> EstateVolumes
    {
        let hasOwner = services.contains { $0.mounts(volume: other) }
        return try await access.time.poll(within: .seconds(60), every: .seconds(1), telling: { access.say($0) }) {
            let all = try await access.hosts.ask(VolumesAPI.estate)
            let isUsed = all.volumes.contains { $0.name == other && !$0.users.isEmpty }
            if isUsed, !hasOwner { return .waiting("waiting for the containers that use \(other) to exit") }
            let isShared = all.volumes.contains { $0.name == other && $0.host == nil }
            guard isShared, let slow = all.missing.keys.filter(access.hosts.reachable.contains).min() else {
                return .done(all)
            }
            return .waiting("waiting for the agent of \(slow) to respond")
        } late: { _ in
            try await access.hosts.ask(VolumesAPI.estate)
        }
    }

    /// Returns the replacement volume, or throws if it may be in use.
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
                "\(silent) does not respond, and may be using the volume \(replacement.name)",
                host: silent,
                words: all.missing[silent],
                next: "trivet status"
            )
        }
        if let owner = services.filter({ $0.mounts(volume: other.name) }).map(\.spec.name).min() {
            throw Failure(
                .refused,
                "the volume \(other.name) belongs to the service \(owner)",
                next: "remove that service or its stack first"
            )
        }
        return other
    }

    func run() async throws -> String {
        if isRenamed {
            return "the volume \(name) is in place and \(replacement.other) is gone, so nothing was left to rename"
        }
        access.say("replacing \(name) with \(replacement.other)")
        try await rename()
        return "\(name) is replaced"
            + (existed ? "; `trivet volume replace \(name) \(replacement.aside)` undoes it" : "")
    }

    /// Requests the rename from an agent. It retries for a minute, because the agent refuses while containers are
    /// exiting.
    private func rename() async throws {
        var request = VolumeRequest(volume: name, who: access.operatorName)
        request.other = replacement.other
        request.aside = replacement.aside
        var candidates = ArraySlice(host.map { [$0] } ?? access.hosts.reachable)
        var last = Failure(.unreachable, "no host can replace the volume \(name)", next: "trivet status")
        try await access.time.poll(within: .seconds(60), every: .seconds(1), telling: { access.say("waiting: \($0)") })
        {
            guard let host = candidates.first else { throw last }
            do {
                // The timeout is long, because a Docker mount in progress can delay the request.
                let reply = try await access.hosts.ask(VolumesAPI.replace, request, of: [host], within: 150)
                guard let failure = reply.failure else { return .done(()) }
                guard failure.kind == .refused, !access.isStopping() else { throw failure }
                last = failure
                return .waiting(failure.what)
            } catch let failure as Failure where failure.isLostResponse {
                let now = await listVolumesWithRetry()
                if has(name, now), !has(replacement.other, now) { return .done(()) }
                last = failure
                candidates.removeFirst()
                return .again
            }
        } late: { _ in
            throw last
        }
    }

    /// Lists the volumes, retrying for 30 seconds. Returns nil if no agent responds.
    private func listVolumesWithRetry() async -> EstateVolumes? {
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
