import DataStores
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Synchronization
import Systems
import Workspace

/// Copies a database between a stack's container and the estate's server. The copy replaces nothing until it is checked.
struct PostgresCopy: Workflow {
    let inContainer: ContainerDatabase
    /// The warnings about how the estate's server differs from the container's, such as in its locale.
    let differences: [String]
    /// Whether the operator has pressed Ctrl-C, which ends a transfer.
    var isStopping: @Sendable () -> Bool = { false }

    private let access: PostgresAccess
    private let isBack: Bool
    private let database: String
    private let owner: String
    private let container: ContainerPostgres
    private let containerHost: Host
    /// The member that dumps or loads. It is the container's host if possible, so that the data stays on the hosts.
    private let member: Host
    private let client: PostgresClient
    private let hosts: any HostAccess

    var context: OperationContext { access.context }

    init(_ request: PostgresMoveRequest, database: String, of access: PostgresAccess, through hosts: any HostAccess)
        async throws
    {
        let host = try await DumpJob.findHost(of: request.service, among: hosts)
        let setup = access.cluster.databases[database] ?? PostgresCluster.Database(owner: database)
        containerHost = try access.estate.chosen(host)
        member = access.cluster.hosts.contains(host) ? containerHost : try await access.primary()
        client = PostgresClient(access.cluster, from: member.name, of: hosts)
        container = try await ContainerPostgres(request.service) { try await hosts.run($0, on: host) }
        let all = try await container.databases()
        inContainer = try ContainerDatabase.chosen(among: all, named: request.containerDatabase)
        differences = inContainer.differences(from: setup, among: all)
        owner = setup.owner
        isBack = request.isBack
        self.database = database
        self.access = access
        self.hosts = hosts
    }

    /// Loads the schema alone, which finds most obstacles while the application still runs.
    func rehearse() async throws {
        let trial = LoadedDatabase(for: database, of: access)
        let outcome = await Result.of { try await load(trial, withRows: false) }
        try? await client.drop(database: trial.name)
        try outcome.get()
    }

    func toEstate() async throws {
        let loaded = LoadedDatabase(for: database, of: access)
        do {
            try await copy(from: side(inContainer: inContainer.name), to: side(inEstate: loaded.name)) {
                try await load(loaded, withRows: true)
            }
        } catch {
            try? await client.drop(database: loaded.name)
            throw error
        }
        say(try await loaded.publish(through: hosts, on: member))
    }

    func back() async throws {
        let loaded = CopiedDatabase(
            asSuperuser: { try await container.query($0, in: ContainerPostgres.loading) },
            asReader: { try await container.queryLoad($0) }
        )
        do {
            let loader = try await container.beginLoad(like: inContainer, from: owner)
            try await copy(from: side(inEstate: database), to: loaded) {
                try await transfer(.estate(database: database), to: .container(loader)) { _ in
                    "trivet logs \(container.service)"
                }
            }
        } catch {
            try? await container.discardLoad()
            throw error
        }
        let stamp: String = LocalTime.text(Date()).filter(\.isNumber)
        let previous = try await container.finishLoad(as: inContainer, stamp: stamp) {
            say("warning: a grant of the previous data could not be repeated: \($0)".visible)
        }
        say("the previous data of \(container.service) is kept there as \(previous)")
    }

    private func load(_ target: LoadedDatabase, withRows: Bool) async throws {
        let dump = container.dump(of: inContainer.name, withRows: withRows)
        try await transfer(.container(dump), to: target.target, isQuiet: !withRows, advice: target.advice)
    }

    private func copy(from source: CopiedDatabase, to target: CopiedDatabase, by body: () async throws -> Void)
        async throws
    {
        let writes = try await source.endSessionsAndCountWrites()
        say("copying the data")
        try await body()
        say(try await source.compare(with: target, writesBefore: writes))
    }

    private func side(inContainer name: String) -> CopiedDatabase {
        let query: CopiedDatabase.Query = { try await container.query($0, in: name) }
        return CopiedDatabase(asSuperuser: query)
    }

    private func side(inEstate name: String) -> CopiedDatabase {
        CopiedDatabase(
            asSuperuser: { try await client.query($0, in: name) },
            asReader: { try await client.query($0, in: name, as: owner, within: 86_400) }
        )
    }

    private var sourceHost: Host { isBack ? member : containerHost }
    private var targetHost: Host { isBack ? containerHost : member }

    /// - Parameter advice: returns the next step after a failure.
    private func transfer(
        _ source: PostgresTransfer.Source,
        to target: PostgresTransfer.Target,
        isQuiet: Bool = false,
        advice: (PostgresFault.Cause) -> String
    ) async throws {
        let before = await outlineOfDestination()
        let report = LoadReport(total: nil, line: dialogue.makeProgressLine())
        do {
            let remarks = try await runJobs(from: source, to: target, report: report)
            report.line.finish()
            if !isQuiet, !remarks.isEmpty { say(remarks.joined(separator: "\n").visibleLines) }
        } catch {
            report.line.finish()
            let name = isBack ? "\(inContainer.name) in \(container.service)" : database
            let after = await outlineOfDestination()
            let verdict = PostgresOutline.verdict(on: name, before: before, after: after)
            let what = "the data could not be copied; \(verdict.visible)"
            throw PostgresTransfer.failure(error, what, on: targetHost.name, advice: advice)
        }
    }

    /// Returns the programs' warnings. Between two hosts, the data passes through the operator's machine.
    private func runJobs(from source: PostgresTransfer.Source, to target: PostgresTransfer.Target, report: LoadReport)
        async throws -> [String]
    {
        let lost = PostgresTransfer.lost
        guard sourceHost != targetHost else {
            let job = PostgresTransfer(from: source, to: target, on: targetHost.name)
            return try await runJob(job, on: targetHost, stopping: isStopping, ifLost: lost) { report.add($0) }
        }
        let sending = PostgresTransfer(from: source, to: .output, on: sourceHost.name)
        let receiving = PostgresTransfer(from: .input, to: target, on: targetHost.name)
        let ofSource = Mutex<[String]>([])
        let ofTarget: [String] = try await BytePipe.connect { pipe in
            let remarks: [String] = try await readJob(sending, on: sourceHost, ifLost: lost) { bytes in
                report.add(bytes.count)
                try await pipe.write(bytes)
            }
            ofSource.withLock { $0 = remarks }
        } to: { pipe in
            let data: @Sendable () async throws -> [UInt8]? = { try await pipe.read() }
            return try await runJob(receiving, on: targetHost, data: data, stopping: isStopping, ifLost: lost)
        }
        return ofSource.withLock { $0 } + ofTarget
    }

    /// Reads the database that the copy is to replace, or returns nil if that fails.
    private func outlineOfDestination() async -> PostgresOutline? {
        if isBack { return try? await PostgresOutline(of: inContainer.name, in: container) }
        return try? await PostgresOutline(of: database, by: client)
    }
}
