import AgentAPI
import FoundationEssentials
package import Planning
package import Systems

/// Puts another volume in the place of one. Services that use it are stopped meanwhile.
package struct VolumeReplacer: Sendable {
    private let name: String
    private let other: VolumeStatus
    private let aside: String
    private let who: String
    private let hosts: any HostAccess
    private let timeout: Duration
    private let time: Stopwatch
    private let isStopping: @Sendable () -> Bool
    private let report: Reporter

    /// - Parameters:
    ///   - other: the one that gets the name.
    ///   - aside: what the one is called then that has the name now.
    ///   - who: for the journal.
    ///   - timeout: for each service to stop and to run again.
    package init(
        _ name: String,
        by other: VolumeStatus,
        keeping aside: String,
        who: String,
        hosts: any HostAccess,
        timeout: Duration,
        time: Stopwatch = Stopwatch(),
        stopping isStopping: @escaping @Sendable () -> Bool,
        report: @escaping Reporter
    ) {
        self.name = name
        self.other = other
        self.aside = aside
        self.who = who
        self.hosts = hosts
        self.timeout = timeout
        self.time = time
        self.isStopping = isStopping
        self.report = report
    }

    /// - Returns: what is true afterwards.
    package func run() async throws -> String {
        if let refusal = VolumeStatus.refusal(of: other.name, usedBy: other.users) { throw refusal }
        let all = try await volumes()
        // Who is silent may use it: known before anything is stopped.
        if other.host == nil, let (silent, why) = all.missing.min(by: { $0.key < $1.key }) {
            let what = "\(silent) cannot say whether it uses \(name)"
            throw Failure(.refused, what, host: silent, words: why, next: "trivet status")
        }
        let changer = try await ServiceChanger.find(among: hosts, time: time, report: report)
        if let service = try await changer.users(of: other.name).first {
            throw Failure(
                .refused,
                "the volume \(other.name) belongs to the service \(service)",
                next: "take its stack or service away first"
            )
        }
        // No jobs: a migration would run again, on the data that was put back.
        let users = try await changer.users(of: [name], stacks: [])
        let wasThere = has(name, all)
        var stopped: [ServiceChange.Service] = []
        var failures: [Failure] = []
        do {
            try await stop(users, by: changer, &stopped)
            try await exchange()
        } catch {
            let failure = Failure.of(error, while: "replacing \(name)")
            failures.append(failure)
            // A service that starts without its volume gets an empty one.
            if wasThere, failure.kind != .interrupted, !has(name, await volumesSoon()) {
                let next = "`trivet volume list` tells; when \(name) is there, `trivet apply` starts what uses it"
                throw Failures(all: failures + [Failure(.failed, "\(name) may be in \(aside) now", next: next)])
            }
        }
        let isReplaced = failures.isEmpty
        failures += await start(stopped, by: changer)
        let outcome = "\(name) is replaced" + (wasThere ? "; `trivet volume replace \(name) \(aside)` undoes it" : "")
        guard failures.isEmpty else {
            if isReplaced { await report(outcome) }
            throw Failures(all: failures)
        }
        return outcome
    }

    private func volumes() async throws -> EstateVolumes {
        try await hosts.ask(VolumesAPI.estate)
    }

    /// Where nobody answers for a while, nothing is known.
    private func volumesSoon() async -> EstateVolumes? {
        try? await time.poll(within: .seconds(30), every: .seconds(1)) {
            (try? await volumes()).map { .done($0) } ?? .waiting(nil)
        } late: { _ in
            nil
        }
    }

    private func has(_ name: String, _ all: EstateVolumes?) -> Bool {
        all?.volumes.contains { $0.name == name && ($0.host == nil || $0.host == other.host) } ?? false
    }
}

/// The steps.
extension VolumeReplacer {
    /// - Parameter stopped: gets each service before it stops, as it was.
    private func stop(
        _ users: [String],
        by changer: ServiceChanger,
        _ stopped: inout [ServiceChange.Service]
    ) async throws {
        for user in users {
            let service = try await changer.service(user)
            guard service.paused == nil else { continue }
            guard service.replicas != 0 else {
                // One that was cut off before has left it so.
                await report("\(user) has no tasks: `trivet apply` gives it those of its Compose file")
                continue
            }
            try refuseStopped()
            await report("\(user) is stopped; should this be cut off, `trivet apply` starts it")
            stopped.append(service)
            try await changer.perform(.scale(0), on: user, within: timeout)
        }
    }

    private func start(_ stopped: [ServiceChange.Service], by changer: ServiceChanger) async -> [Failure] {
        var failures: [Failure] = []
        for service in stopped {
            do {
                try await changer.perform(.scale(service.replicas ?? 1), on: service.name, within: timeout)
                await report("\(service.name) runs again")
            } catch { failures.append(Failure.of(error, while: "starting \(service.name)")) }
        }
        return failures
    }

    private func refuseStopped() throws {
        guard isStopping() else { return }
        throw Failure(
            .interrupted,
            "stopped as you asked: \(name) was not replaced",
            next: "the same command begins again"
        )
    }

    /// Containers have some seconds to end.
    private func exchange() async throws {
        try refuseStopped()
        await report("\(other.name) takes the place of \(name)")
        let order = VolumeOrder(volume: name, who: who, other: other.name, aside: aside)
        var able = ArraySlice(other.host.map { [$0] } ?? hosts.reachable)
        var last = Failure(.unreachable, "no host can replace \(name)", next: "trivet status")
        try await time.poll(within: .seconds(60), every: .seconds(1), telling: { await report("waiting: \($0)") }) {
            guard let host = able.first else { throw last }
            do {
                // Docker's mounts under way may hold it up for so long.
                let reply = try await hosts.ask(VolumesAPI.replace, order, of: [host], within: 150)
                guard let failure = reply.failure else { return .done(()) }
                guard failure.kind == .refused, !isStopping() else { throw failure }
                last = failure
                return .waiting(failure.what)
            } catch let failure as Failure where failure.isLostAnswer {
                let now = await volumesSoon()
                if has(name, now), !has(other.name, now) { return .done(()) }
                last = failure
                able.removeFirst()
                return .again
            }
        } late: { _ in
            throw last
        }
    }
}
