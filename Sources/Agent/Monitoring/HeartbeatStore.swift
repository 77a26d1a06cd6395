import AgentAPI
import Estate
import FoundationEssentials
import Hosts
import ServiceLifecycle
import Systems
import Timeouts

extension [String: JobRecord]: SharedContent {
    mutating func merge(_ other: Self) {
        merge(other) { mine, theirs in
            var both = mine
            both.merge(theirs)
            return both
        }
    }
}

extension JobRecord {
    /// Checks that no timestamp is in the future, allowing one hour of clock skew between hosts.
    fileprivate func isPossible(at now: Int) -> Bool {
        [since, started, succeeded, failed].compactMap(\.self).allSatisfy { (0...now + 3600).contains($0) }
    }
}

/// Stores the heartbeats that jobs send and replicates them to all hosts. The newest report wins.
struct HeartbeatStore: Service {
    struct State: Sendable, Equatable {
        var watch: HeartbeatWatch
        var record: JobRecord
        var problem: String?
    }

    private let state: SharedState<[String: JobRecord]>
    private let watches: @Sendable () -> [HeartbeatWatch]
    private let installed = InstalledJobs()

    init(
        path: String,
        peers: Peers,
        watches: @escaping @Sendable () -> [HeartbeatWatch] = HeartbeatStore.configured
    ) {
        self.watches = watches
        state = SharedState(path: path, route: MonitoringAPI.shareHeartbeats, peers: peers) { records in
            let names = watches().map(\.name)
            let time = TaskClock.unixTime
            records = records.filter { names.contains($0.key) && $0.value.isPossible(at: time) }
            for name in names where records[name] == nil { records[name] = JobRecord(since: time) }
        }
    }

    static let configured: @Sendable () -> [HeartbeatWatch] = {
        HostFile.json([HeartbeatWatch].self, at: MonitoringSystem.heartbeats) ?? []
    }

    func run() async throws { try await state.run() }

    /// Records a report for the job with this secret. Returns false if there is no such job.
    func take(_ report: JobRecord.Report, secret: String) async -> Bool {
        guard let watch = watches().first(where: { $0.secret == secret }) else { return false }
        await take(report, of: watch.name)
        return true
    }

    func take(_ report: JobRecord.Report, of name: String) async {
        let time = TaskClock.unixTime
        var record = JobRecord(since: time)
        record.take(report, at: time)
        // Merge the record like one from a peer. A duplicate within the same second then changes nothing and is not
        // replicated.
        await state.change { [record] records in records.merge([name: record]) }
    }

    /// Merges the heartbeat records that another agent has sent.
    func hear(_ body: [UInt8]) async { await state.hear(body) }

    func states() async -> [State] {
        let records = await state.content
        return watches().map { watch in
            let record = records[watch.name] ?? JobRecord(since: TaskClock.unixTime)
            return State(watch: watch, record: record, problem: problem(of: watch, record))
        }
    }

    private func problem(of watch: HeartbeatWatch, _ record: JobRecord) -> String? {
        guard let job = installed.all.first(where: { Job.watch($0.name) == watch.name }), job.followsCalendar else {
            return record.problem(of: watch, now: TaskClock.unixTime)
        }
        return record.problem(of: job, applied: installed.applied, zone: LocalZone.rules, now: TaskClock.unixTime)
    }
}
