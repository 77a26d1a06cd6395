import Engines
import Escaping
import Estate
import FoundationEssentials
package import Hosts
import Planning
import Synchronization
package import Systems
import Timeouts

/// The job that an agent starts in a systemd unit for a copy. It lives as long as the copy, and reports through a file.
package enum CopyJob: HostJob {
    case run(StackCopy)
    /// Removes what the job of the copy with this name has left behind.
    case remove(String)

    package static let name = "copy"

    package func run(in job: HostJobContext<Never>) async throws -> NoReply {
        let docker = Docker.Client(deadline: .seconds(60))
        switch self {
        case .run(let copy): await CopyLife(copy, docker: docker).run()
        case .remove(let name):
            guard let lock = try FileLock(ifFree: CopyPaths(name).lock) else { break }
            defer { lock.release() }
            try await CopyRemoval(CopyPaths(name), docker: docker).run()
        }
        return NoReply()
    }
}

/// Starts a copy's application, judges it, and keeps it until its end.
private final class CopyLife: Sendable {
    private struct Stopped: Error {}

    private let copy: StackCopy
    private let docker: Docker.Client
    private let status: Mutex<CopyStatus>
    private let output = CollectedLines()

    init(_ copy: StackCopy, docker: Docker.Client) {
        self.copy = copy
        self.docker = docker
        status = Mutex(CopyStatus(copy))
    }

    func run() async {
        let log = JobLog.reporting { [self] event in
            switch event {
            case .amount(let text): note { $0.activity = text }
            case .warning(let text): note { $0.remarks = ($0.remarks + [text]).suffix(20) }
            case .output(let text): output.add(text)
            default: break
            }
        }
        do {
            try await untilTerminated(throwing: Stopped()) { [self] in try await live(log: log) }
        } catch is Stopped {
        } catch {
            note { $0.problem = $0.problem ?? explanation(of: error) }
        }
        note { ($0.state, $0.activity) = (.ended, nil) }
    }

    private func live(log: JobLog) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { [self] in try await CopyWatchdog(copy: copy, paths: CopyPaths(copy.name)).run() }
            group.addTask { [self] in
                try await CopyRun(copy, docker: docker, log: log).with { stage in
                    try await self.start(stage)
                    if self.copy.purpose == .copy { try await self.keep(stage) }
                }
            }
            try await group.next()
            group.cancelAll()
        }
    }

    private func explanation(of error: any Error) -> String {
        guard let failure = error as? JobFailure else {
            let failure = Failure.of(error, while: "the copy")
            return [failure.what, failure.words].compactMap(\.self).joined(separator: ": ")
        }
        let words: String = failure.words.isEmpty ? output.all.suffix(3).joined(separator: "\n") : failure.words
        return [BackupCommands.Status.meaning(of: failure.status), words.isEmpty ? nil : words].compactMap(\.self)
            .joined(separator: ": ")
    }

    private func note(_ change: (inout CopyStatus) -> Void) {
        status.withLock { status in
            let before = status
            change(&status)
            // A state that cannot be written is made up for by the next one.
            if status != before { try? status.store() }
        }
    }

    /// The jobs that migrate the data run before the services with the new image, as in a deployment.
    private func start(_ stage: CopyRun.Stage) async throws {
        let began = TaskClock.now
        let changed: [Docker.Service] = stage.models.filter { copy.images[$0.spec.name] != nil }
        for model in stage.models where copy.images[model.spec.name] == nil { try await stage.start(model) }
        var verdict = CopyStartup.Verdict.works
        for job in changed.filter(\.isJob) where verdict == .works {
            try await stage.start(job)
            verdict = try await watch([job], sites: [], stage)
        }
        for model in changed where !model.isJob { try await stage.start(model) }
        let sites = copy.sites.filter { site in
            !RouteKey(site.route).isWildcard && stage.models.contains { $0.spec.name == site.service }
        }
        let needed = Set(sites.map(\.service) + changed.map(\.spec.name))
        let counted = stage.models.filter { !$0.isJob && (needed.isEmpty || needed.contains($0.spec.name)) }
        if verdict == .works { verdict = try await watch(counted, sites: sites, stage) }
        let seconds = Int(began.duration(to: .now).components.seconds)
        guard case .failed(let problem, let service) = verdict else {
            return note { ($0.state, $0.seconds, $0.activity) = (.running, seconds, nil) }
        }
        let lines: [String] = try await lastLines(of: service)
        note { ($0.state, $0.seconds, $0.activity, $0.problem, $0.lines) = (.failing, seconds, nil, problem, lines) }
    }

    private func watch(_ models: [Docker.Service], sites: [StackCopy.Site], _ stage: CopyRun.Stage) async throws
        -> CopyStartup.Verdict
    {
        var startup = CopyStartup(hasDependencies: stage.models.count > 1)
        let began = TaskClock.now
        while true {
            var tasks: [String: [Docker.Task]] = [:]
            for model in models {
                let all = try await docker.tasks(filters: ["service": [copy.name(ofService: model.spec.name)]])
                if model.isJob, all.contains(where: \.isComplete) { return .works }
                // A job that still runs has not done its work.
                tasks[model.spec.name] = all.filter { !model.isJob || !$0.isServing }
            }
            var pages: [CopyStartup.Page] = []
            for site in sites {
                let status: Int? = try await stage.gateway.status(of: RouteKey(site.route), suffix: copy.suffix)
                pages.append(CopyStartup.Page(route: site.route, service: site.service, status: status))
            }
            let elapsed: Duration = began.duration(to: .now)
            let verdict = startup.judge(tasks: tasks, pages: pages, elapsed: elapsed)
            if verdict == .works { note { $0.pages = pages } }
            guard case .waiting(let reason) = verdict else { return verdict }
            note { $0.activity = "waiting, because \(reason)" }
            try await TaskClock.sleep(for: elapsed < .seconds(10) ? .milliseconds(250) : .seconds(1))
        }
    }

    private func lastLines(of service: String?) async throws -> [String] {
        guard let service, let container = try await docker.tellingContainer(of: copy.name(ofService: service)) else {
            return []
        }
        // A program that crashes often flushes its ordinary output after its error.
        let log = try await Shell.run(Command("docker", ["logs", "--tail=1000", container]))
        let errors: [String] = log.errors.splitBytes(at: "\n").filter { !Self.isOfBacktrace($0) }.suffix(8)
        return (log.output.splitBytes(at: "\n") + errors).suffix(12).map { String($0.prefix(400)) }
    }

    private static func isOfBacktrace(_ line: String) -> Bool {
        line.containsBytes(":in `") || line.containsBytes(":in '") || line.drop(while: \.isWhitespace).hasPrefix("at ")
    }

    /// Returns when the copy's time is over, or its stack has been removed.
    private func keep(_ stage: CopyRun.Stage) async throws {
        while TaskClock.date < copy.ends, stage.gateway.isRunning { try await TaskClock.sleep(for: .seconds(5)) }
    }
}

extension CopyStatus {
    package func store() throws {
        let path: String = CopyPaths(name).state
        try HostFile.makeDirectory(HostFile.parent(of: path))
        try HostFile.write(path, Array(try JSONEncoder().encode(self)), mode: "0600")
    }
}
