import AgentAPI
import EngineTypes
import FoundationEssentials
import Systems

/// Reads the logs and the CPU time of a release's containers, wherever they run.
struct ReleaseEvidence: Sendable {
    private struct Sample {
        var time: Duration
        /// The CPU time of each container, in nanoseconds.
        var processorTimes: [String: Int]
        var lines: [String]
    }

    private static let interval = Duration.seconds(5)
    /// The share of a core from which the stack's containers count as working.
    private static let busyShare = 0.1
    /// The stack trace of a runtime such as Node takes about twenty lines after its message.
    private static let logLines = 30

    let agent: AgentClient
    let stack: String
    private var last: Sample?

    init(agent: AgentClient, stack: String) {
        self.agent = agent
        self.stack = stack
    }

    /// Whether the stack's containers have worked since the last sample, or one of the tasks has written to its log.
    mutating func hasProgress(readingLogsOf tasks: [Docker.Task], now: Duration) async -> Bool {
        // Most applications have started before the first sample is due.
        let before: Sample = last ?? Sample(time: now, processorTimes: [:], lines: [])
        last = before
        guard now - before.time >= Self.interval else { return false }
        var sample = Sample(time: now, processorTimes: [:], lines: [])
        for task in tasks { sample.lines += await lines(3, of: task.id) }
        for container in (try? await agent.get(SwarmAPI.estateContainers).containers) ?? []
        where container.stack == stack {
            sample.processorTimes[container.id] = container.processorTime
        }
        last = sample
        let used: Int = sample.processorTimes.reduce(0) { $0 + $1.value - (before.processorTimes[$1.key] ?? $1.value) }
        return sample.lines != before.lines || Duration.nanoseconds(used) >= (now - before.time) * Self.busyShare
    }

    /// Returns a failure with the last lines of the container that has caused it.
    func adding(
        to verdict: ReleaseTrial.Verdict,
        _ release: Release,
        _ tasks: [Docker.Task],
        of services: [Docker.Service],
        vault: ReleaseVault
    ) async -> ReleaseTrial.Verdict {
        func withLog(_ found: Release.Fault) async -> Release.Fault {
            let service: String? = services.first { $0.spec.name == found.service }?.id
            let own: [Docker.Task] = tasks.filter { $0.service == service && $0.status?.container?.id != nil }
            let new: [Docker.Task] = own.filter { !release.known.contains($0.id) }
            let newest: Docker.Task? = (new.isEmpty ? own : new).max { $0.created ?? "" < $1.created ?? "" }
            guard release.fault == nil, release.isUnderWay, let task = found.task ?? newest?.id else { return found }
            var fault = found
            let text: String = await lines(Self.logLines, of: task).joined(separator: "\n")
            if !text.isEmpty { fault.log = try? vault.seal(Data(text.utf8)) }
            return fault
        }
        switch verdict {
        case .failed(let fault): return .failed(await withLog(fault))
        case .unproven(let fault): return .unproven(await withLog(fault))
        default: return verdict
        }
    }

    private func lines(_ count: Int, of task: String) async -> [String] {
        (try? await agent.get(LogsAPI.lastLines.filling(task).query("tail", count))) ?? []
    }
}
