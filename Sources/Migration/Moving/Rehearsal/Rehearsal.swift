import DataStores
import Engines
import FoundationEssentials
import Hosts
import Planning
import Systems

/// Starts an application on a throwaway copy of its data, and compares its responses with the old server's.
///
/// It runs on the estate's first host, after the data has been copied and the stack has been deployed paused.
struct Rehearsal {
    private let context: MoveContext
    private let docker: Docker.Client
    var paths: CopyPaths

    init(_ context: MoveContext, docker: Docker.Client = Docker.Client(deadline: .seconds(60))) {
        self.context = context
        self.docker = docker
        paths = CopyPaths(StackCopy.name(of: context.request.app, for: .rehearsal))
    }

    func run() async throws -> RehearsalReport {
        let old = try await OldPages(context)
        let log = JobLog { [context] in context.say("  \($0)") }
        var report = RehearsalReport()
        let began: Duration = context.time.now()
        do {
            try await CopyRun(context.rehearsedCopy, docker: docker, log: log).with { stage in
                context.report("rehearsal: data copied", since: began)
                report = try await rehearse(with: old, on: stage)
            }
        } catch let failure as JobFailure {
            throw Failure(
                .failed,
                "copying the data for the rehearsal failed",
                words: failure.words,
                next: MoveContext.again
            )
        }
        return report
    }

    /// Removes the copy. It does nothing if there is none.
    func removeLeftovers() async throws { try await CopyRemoval(paths, docker: docker).run() }

    /// Returns a checksum of the copies' file names and times. Logs, caches and sessions do not count, because merely
    /// viewing a page changes them. Of an overlay, only the changed files are read.
    func fingerprint() async throws -> String {
        let script = #"""
            find "$@" -xdev -mindepth 1 \( -name '*.log' -o -name log -o -name logs -o -name cache -o -name sessions \
                -o -name tmp \) -prune -o ! -type d -printf '%p %s %C@\n' | cksum
            """#
        let command = Command("sh", ["-c", script, "sh", paths.files, paths.changes], timeout: 600)
        return try await context.check(command.whileProgressing, "listing the rehearsal's files failed").output
    }

    private func rehearse(with old: OldPages, on stage: CopyRun.Stage) async throws -> RehearsalReport {
        let (move, models, gateway) = (context.request, stage.models, stage.gateway)
        let containers = RehearsalContainers(context: context, docker: docker)
        let failures = try await context.step("rehearsal: containers launched") { try await containers.start(stage) }
        let copy = StartingCopy(context, hasDependencies: failures.isEmpty && models.count > 1) {
            try await containers.response(to: $0, through: gateway)
        }
        let comparison = SiteComparison(
            plan: move.rehearsal,
            old: { try await old.response(to: $0) },
            copy: { try await copy.response(to: $0) },
            fingerprint: { try await fingerprint() + (stage.mariaDB?.fingerprint() ?? "") }
        )
        for front in old.frontPages where failures.isEmpty {
            if try await !old.response(to: front).head.isBroken { try await copy.wait(for: front) }
        }
        let logged = RequestChoice.paths(inLog: try await old.accessLog())
        var report = try await context.step("rehearsal: pages compared") {
            try await comparison.run(
                frontPages: old.frontPages,
                configured: move.plan.checkedPaths ?? [],
                logged: logged
            )
        }
        report.differences = try await Self.explainSilence(in: report.differences, by: failures, or: containers)
        try await explain(&report, services: models.map(\.spec.name), in: containers)
        return report
    }

    /// Adds the crashes of a site's background services, which no page shows, and the errors behind any difference.
    private func explain(_ report: inout RehearsalReport, services: [String], in containers: RehearsalContainers)
        async throws
    {
        if isSite {
            let known = Set(report.differences.map(\.subject))
            report.differences += try await containers.lastingCrashes(of: services.filter { !known.contains($0) })
        }
        guard !report.differences.isEmpty else { return }
        report.errorOutput = try await containers.errorOutput(of: services)
    }

    private var isSite: Bool { context.request.plan.build != nil }

    /// Replaces the pages without a response by the services that do not run, because those are the cause.
    static func explainSilence(
        in differences: [PageDifference],
        by failedStarts: [PageDifference],
        or containers: RehearsalContainers
    ) async throws -> [PageDifference] {
        let withResponse = differences.filter { $0.new != PageHead().description }
        guard failedStarts.isEmpty else { return failedStarts + withResponse }
        guard withResponse.count < differences.count else { return differences }
        let crashes = try await containers.crashes()
        return crashes.isEmpty ? differences : crashes + withResponse
    }
}

extension MoveContext {
    /// The copy that a rehearsal starts.
    var rehearsedCopy: StackCopy {
        var copy = StackCopy(of: request.app, for: .rehearsal, on: request.host, at: Date())
        let items: [BackupItem] = request.plan.databases.map { BackupItem(.database, $0) }
        copy.databases = StackDatabases(
            items,
            accounts: request.rehearsal.accounts,
            address: request.rehearsal.serviceAddress
        )
        return copy
    }
}
