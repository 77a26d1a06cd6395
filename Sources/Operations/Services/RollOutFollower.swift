import AgentAPI
import EngineTypes
package import Planning
package import Systems

/// Watches a change that makes no release, such as a restart, on one Swarm manager until it succeeds or fails.
package struct RollOutFollower: Sendable {
    private let manager: SwarmManager
    private let hosts: any HostAccess
    private let rollOut: RollOut
    private let earlier: Set<String>
    private let time: Stopwatch

    /// Records the existing tasks. Call this before the change, so that old failures are not mistaken for new ones.
    package static func begin(
        _ rollOut: RollOut,
        on manager: String,
        of hosts: any HostAccess,
        time: Stopwatch = Stopwatch()
    ) async -> RollOutFollower {
        let manager = SwarmManager(manager, of: hosts)
        let earlier = (try? await manager.listing(where: rollOut.follows).taskIdentifiers) ?? []
        return RollOutFollower(manager: manager, hosts: hosts, rollOut: rollOut, earlier: earlier, time: time)
    }

    /// The errors and logs collected during a rollout. Swarm soon discards failed tasks and their logs.
    private struct Observations {
        var complaints: [String: RollOut.TaskError] = [:]
        /// The latest log and health check output, by service name.
        var said: [String: RollOut.TaskOutput] = [:]
        var progress = RollOutProgress()
        /// Whether the last poll showed progress.
        var isMoving = false
        var downloadsChecked: Duration
        var checks: RollOutChecks
    }

    /// Waits until the rollout ends or `stopping` returns true.
    ///
    /// - Parameter timeout: the longest time without progress.
    /// - Returns: nil on success, or the failure with the task's last log lines.
    package func follow(
        timeout: Duration,
        stopping: @Sendable () -> Bool,
        report: @escaping Reporter
    ) async -> Failure? {
        // Require two successful polls in a row, because a single one may catch Swarm between two steps.
        var good = 0
        var observations = Observations(downloadsChecked: time.now(), checks: RollOutChecks(rollOut))
        do {
            return try await poll(within: timeout, telling: { await report("waiting for \($0)") }) {
                guard !stopping() else { return .done(rollOut.left) }
                switch try await look(&observations) {
                case .done:
                    good += 1
                    return good == 2 ? .done(nil) : .waiting(nil)
                case .waiting(let what):
                    good = 0
                    return .waiting(what, isMoving: observations.isMoving)
                case .failed(let terminalFailure):
                    let failure = await failure(terminalFailure, observations)
                    guard terminalFailure.isRolledBack else { return .done(failure) }
                    await report("\(terminalFailure.service) failed to start: Swarm is rolling it back")
                    let lack = try await awaitReturn(of: terminalFailure.service, within: timeout, stopping, report)
                    return .done(rollOut.rolledBack(failure, lack: lack))
                }
            } late: {
                rollOut.late($0)
            }
        } catch {
            return Failure.of(error, while: "following \(rollOut.title)")
        }
    }

    /// Polls until `look` is done. It tolerates unavailable managers, because the Swarm may be electing a leader.
    private func poll<Value>(
        within timeout: Duration,
        telling report: (String) async -> Void,
        until look: () async throws -> PollResult<Value>,
        late: (String) -> Value
    ) async throws -> Value {
        try await time.poll(within: timeout, every: .milliseconds(700), telling: report) {
            do { return try await look() } catch let failure as Failure
                where failure.isLostResponse || failure.kind == .refused
            {
                return .waiting("a Swarm manager with a quorum")
            }
        } late: {
            late($0)
        }
    }

    /// Waits until a rolled-back service runs its previous version again.
    ///
    /// - Returns: nil on success. After a timeout or an interruption, it describes what is still missing.
    private func awaitReturn(
        of service: String,
        within timeout: Duration,
        _ stopping: @Sendable () -> Bool,
        _ report: Reporter
    ) async throws -> String? {
        var starts = SlowStarts()
        return try await poll(within: timeout, telling: { await report("waiting for the previous version: \($0)") }) {
            let swarm = try await manager.listing(where: rollOut.follows)
            let lack = rollOut.lack(of: service, in: swarm)
            if lack == nil || stopping() { return .done(lack) }
            let isStarting = await starts.areUnderWay(on: hosts, now: time.now())
            return .waiting(lack, isMoving: isStarting)
        } late: {
            $0
        }
    }

    private func look(_ observations: inout Observations) async throws -> RollOut.Judgement {
        let swarm = try await manager.listing(where: rollOut.follows)
        observations.complaints.merge(rollOut.complaints(swarm, earlier: earlier)) { $0.followed(by: $1) }
        var activity: [String: String] = [:]
        if time.now() - observations.downloadsChecked >= .seconds(5) {
            observations.downloadsChecked = time.now()
            activity = await downloads(in: swarm)
        }
        for young in rollOut.young(swarm, earlier: earlier) {
            let said = await listen(to: young.task, on: young.node)
            observations.said[young.service, default: .init()].take(said)
            activity[young.task] = said?.lines
        }
        let hasAdvanced = observations.progress.advances(swarm, earlier: earlier, activity: activity)
        let busy = Set(swarm.tasks.filter { !earlier.contains($0.id) }.map(\.host))
        let checks = await SlowStarts.checks(on: hosts.reachable.filter { busy.contains($0) }, of: hosts)
        let judgement = observations.checks.next(swarm, earlier: earlier, checks: checks)
        observations.isMoving = hasAdvanced || observations.checks.isStarting
        return judgement
    }

    /// Returns the downloads on the host of each task that is pulling its image, by task.
    private func downloads(in swarm: SwarmListing) async -> [String: String] {
        var downloads: [String: String] = [:]
        let pulling = Dictionary(grouping: swarm.tasks.filter { $0.state == .preparing }, by: \.host)
        for (host, tasks) in pulling where hosts.reachable.contains(host) {
            let listing = try? await hosts.run(RollOutProgress.downloads, on: host).output
            for task in tasks { downloads[task.id] = listing }
        }
        return downloads
    }

    /// Reads a task's last log lines and health check output on its host.
    private func listen(to task: String, on host: String) async -> RollOut.TaskOutput? {
        guard hosts.reachable.contains(host),
            let container = try? await hosts.run(RollOut.container(of: task), on: host).lines.first
        else { return nil }
        let logs = Command("docker", ["logs", "--tail", "8", container], timeout: 10)
        let log = try? await hosts.run(logs, on: host)
        let health = try? await hosts.run(RollOut.health(of: container), on: host)
        let lines = log.map { $0.succeeded ? Failure.tail($0.output + $0.errors, lines: 8) : "" } ?? ""
        let check = health.map { $0.succeeded ? Failure.tail($0.output, lines: 1) : "" } ?? ""
        return RollOut.TaskOutput(lines: lines.isEmpty ? nil : lines, check: check.isEmpty ? nil : check)
    }

    /// Returns a task's last log lines, or nil if it has none or Swarm has discarded it.
    private func log(of task: String) async -> String? {
        let route = LogsAPI.lastLines.filling(task).query("tail", 10)
        let log: [String] = (try? await hosts.ask(route, of: [manager.host], within: 6)) ?? []
        let lines = Failure.tail(log.joined(separator: "\n"), lines: 10)
        return lines.isEmpty ? nil : lines
    }

    private func failure(_ terminalFailure: RollOut.StartFailure, _ observations: Observations) async -> Failure {
        let complaint = observations.complaints[terminalFailure.service]
        var words = [terminalFailure.reason]
        if let complaint, !terminalFailure.reason.contains(complaint.words) { words.append(complaint.words) }
        words += observations.checks.explanation(of: terminalFailure.service)
        var said = observations.said[terminalFailure.service] ?? RollOut.TaskOutput()
        if let complaint { said.take(await listen(to: complaint.task, on: complaint.node)) }
        if said.lines == nil, let task = terminalFailure.task ?? complaint?.task { said.lines = await log(of: task) }
        return rollOut.failed(terminalFailure.service, words + said.words)
    }
}
