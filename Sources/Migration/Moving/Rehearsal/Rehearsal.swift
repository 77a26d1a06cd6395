import Engines
import Hosts
import Planning
import Systems

/// Starts an application on a throwaway copy of its data, and compares its responses with the old server's.
///
/// It runs on the estate's first host, after the data has been copied and the stack has been deployed paused.
struct Rehearsal {
    private let context: MoveContext
    private let docker: Docker.Client
    private let space: RehearsalSpace

    init(
        _ context: MoveContext,
        docker: Docker.Client = Docker.Client(deadline: .seconds(60)),
        space: RehearsalSpace? = nil
    ) {
        self.context = context
        self.docker = docker
        self.space = space ?? RehearsalSpace(context: context)
    }

    func run() async throws -> RehearsalReport {
        let old = try await OldPages(context)
        try await removeLeftovers()
        let containers = RehearsalContainers(context: context, docker: docker)
        let lease = Task { await containers.renewLeases() }
        let outcome = await Result.of { try await rehearse(with: old, in: containers) }
        lease.cancel()
        let removal = await Result.of { try await removeLeftovers() }
        let report = try outcome.get()
        try removal.get()
        return report
    }

    /// Removes the copy. It does nothing if there is none.
    func removeLeftovers() async throws { try await space.remove() }

    private func rehearse(with old: OldPages, in containers: RehearsalContainers) async throws -> RehearsalReport {
        let move = context.request
        try await space.create()
        let models = try await containers.models()
        let copies = try await space.copy(volumes: models.flatMap(\.mounts).compactMap(\.source))
        let services = RehearsalServices(
            app: move.app,
            node: try await docker.info().swarm?.nodeID ?? "",
            copies: copies
        )
        let gateway = try await containers.startGateway(services)
        let database = RehearsalDatabase(context: context, directory: "\(space.directory)/database")
        if !move.plan.databases.isEmpty {
            try await context.step("rehearsal: database copied") { try await database.start(behind: gateway) }
        }
        let failures = try await context.step("rehearsal: containers launched") {
            try await containers.start(models, as: services)
        }
        let copy = StartingCopy(context, hasDependencies: failures.isEmpty && models.count > 1) {
            try await containers.response(to: $0, through: gateway)
        }
        let comparison = SiteComparison(
            plan: move.rehearsal,
            old: { try await old.response(to: $0) },
            copy: { try await copy.response(to: $0) },
            fingerprint: { try await space.fingerprint() + database.fingerprint() }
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
