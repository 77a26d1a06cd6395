import DataStores
import EngineTypes
import Estate
import FoundationEssentials
import Hosts
import Planning
import Synchronization
import Systems
import Testing

@testable import Operations

@Suite(.serialized) struct `The restore of a stack's dump` {
    private let world: SwapWorld
    private let snapshot = Restic.Snapshot(id: "ab", time: Date(timeIntervalSince1970: 0), paths: ["/x"], tags: [])

    init() async throws {
        world = try await SwapWorld()
        world.estate.change { $0.services["site_db"] = .init() }
    }

    /// A host whose job writes one log before the signal to swap, and another after it.
    final class Job: HostAccessWrapper {
        let estate: FakeEstate
        var hosts: any HostAccess { estate }
        private let logs: [String]
        private let heading = Mutex<String?>(nil)
        /// The replicas of site_web at the time of the signal.
        let replicasAtSignal = Mutex<Int?>(nil)
        let isCancelled = Mutex(false)

        init(_ estate: FakeEstate, before: String, after: String = "") {
            self.estate = estate
            logs = [before, after]
        }

        func run(_ command: Command, on host: String) async throws -> CommandResult {
            guard command.arguments.last == DumpSignal.name else { return try await estate.run(command, on: host) }
            if command.input?.contains("proceed") == true {
                replicasAtSignal.withLock { $0 = estate.now.services["site_web"]?.replicas }
            }
            if command.input?.contains("cancel") == true { isCancelled.withLock { $0 = true } }
            return CommandResult(status: 0, errors: HostJobMessage<DumpSignal>.finished(true).line)
        }

        func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String {
            if request.path == "/v1/backups/start" {
                heading.withLock { $0 = "JOB 1 \(request.body ?? "")" }
                return "{}"
            }
            guard request.path.hasPrefix("/v1/backups?") else {
                return try await estate.agent(request, on: host, within: seconds)
            }
            let log = logs[replicasAtSignal.withLock { $0 } == nil ? 0 : 1]
            let record = heading.withLock { $0 }.flatMap {
                BackupRecord(log: "\($0)\n\(log)", host: host, isAlive: !log.hasSuffix("power cut"))
            }
            var report = HostBackups(host: host, records: [record].compactMap(\.self))
            report.loadsBeside = true
            return String(decoding: try StatusCoding.encoder().encode(report), as: UTF8.self)
        }
    }

    private func failures(_ job: Job, agreesToLoss: Bool = true) async -> [Failure] {
        // The first question is about the plan, which has not taken the lock yet.
        let person = FakeOperator(agrees: { agreesToLoss || job.estate.now.lock == nil })
        var context = world.bench.context(world.estate, operator: person)
        context.connections = DumpHosts(job: job)
        do {
            let plan = try await DumpRestoring(context, item: BackupItem(.dump, "site_db"), snapshot: snapshot).plan()
            try await plan.run(in: context)
            return []
        } catch {
            return (error as? Failures)?.all ?? [Failure.of(error)]
        }
    }

    private func run(_ job: Job, agrees: Bool = true) async -> Failure? {
        await failures(job, agreesToLoss: agrees).first
    }

    private var replicas: Int? { world.estate.now.services["site_web"]?.replicas }
    private var wasStopped: Bool { world.estate.now.heard.contains { $0.contains("--replicas 0") } }

    @Test func `stops the services for the swap, and starts them again`() async {
        let job = Job(world.estate, before: "stage: loaded", after: "stage: swapped\nEND 2 0")
        #expect(await run(job) == nil)
        #expect(job.replicasAtSignal.withLock { $0 } == 0)
        #expect(replicas == 2)
    }

    @Test func `stops nothing if the dump does not load`() async {
        let failure = await run(Job(world.estate, before: "stage: loading\nERROR: no such type\nEND 2 98"))
        #expect(failure?.what == "site_db was not restored; its data is unchanged")
        #expect(failure?.words == "ERROR: no such type")
        #expect(!wasStopped)
    }

    @Test func `asks before it replaces many rows with few`() async {
        let job = Job(world.estate, before: "stage: smaller")
        #expect(await run(job, agrees: false)?.kind == .declined)
        #expect(job.isCancelled.withLock { $0 })
        #expect(!wasStopped)
    }

    @Test(arguments: ["stage: saving\nEND 2 143", "stage: swapping\nEND 2 98"])
    func `starts the services again after a failure that left the data in place`(log: String) async {
        #expect(await run(Job(world.estate, before: "stage: loaded", after: log))?.what.hasSuffix("unchanged") == true)
        #expect(replicas == 2)
    }

    @Test(arguments: ["stage: saving\npower cut", "stage: swapping\nEND 2 1"])
    func `can be given up after an unknown outcome, and blocks no other stack`(log: String) async throws {
        let failure = await failures(Job(world.estate, before: "stage: loaded", after: log)).last
        let commands = ["site_cron", "site_web", "site_worker"].map { "trivet service resume \($0)" }
        #expect(failure?.next?.hasSuffix("run `\(commands.joined(separator: "; "))`") == true)
        #expect(replicas == 0)
        #expect(try await world.apply() == ["stats_reader"])
        #expect(await world.refusal(toRemove: "site") == nil)
        try await world.change(.resume, "site_web", agrees: true)
        #expect(replicas == 2)
    }
}
