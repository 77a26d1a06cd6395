import DataStores
import Escaping
import Estate
import Hosts
import Planning
import Systems

/// The step of `trivet db load` for PostgreSQL. It loads the dump beside the current database, and exchanges their names.
struct PostgresLoadStep: SwapStep {
    private let source: PostgresLoadSource
    private let postgres: PostgresAccess
    private let primary: Host
    private let loaded: LoadedDatabase
    /// Whether the whole dump has loaded. It then stays after any failure, because its input may not be repeatable.
    private var isLoaded = false

    private var name: String { loaded.replacement.name }

    init(_ source: PostgresLoadSource, into database: String, of postgres: PostgresAccess, on primary: Host) {
        self.source = source
        self.postgres = postgres
        self.primary = primary
        loaded = LoadedDatabase(for: database, of: postgres)
    }

    mutating func prepare(via access: SwapAccess) async throws {
        let before = await outline()
        do {
            let remarks = try await load(via: access)
            if !remarks.isEmpty { access.say(remarks.joined(separator: "\n").visibleLines) }
            if access.isStopping { throw CancellationError() }
        } catch {
            let state = await verdict(since: before)
            guard !access.isStopping else { throw Failure(.interrupted, "the load was interrupted; \(state)") }
            let what = "the dump could not be loaded; \(state)"
            throw PostgresTransfer.failure(error, what, on: primary.name, advice: loaded.advice)
        }
        isLoaded = true
        guard let losses = try await PostgresStore().losses(of: loaded.replacement, via: access.store) else { return }
        access.say("  - \(losses)")
        let state = await verdict(since: before)
        try access.dialogue.agree(
            "Replace it anyway?",
            otherwise: "\(state); `trivet db replace \(name) \(loaded.name)` replaces it"
        )
    }

    func exchange(via access: SwapAccess) async throws -> SwapResult {
        .changed(try await loaded.publish(through: access.hosts, on: primary))
    }

    func discard(via access: SwapAccess) async {
        guard !isLoaded else { return }
        let database = loaded.name
        try? await postgres.withClient(on: primary) { try await $0.drop(database: database) }
    }

    /// Returns the warnings of the load.
    private func load(via access: SwapAccess) async throws -> [String] {
        let total: Int? = if case .file(_, let total) = source { total } else { nil }
        let report = LoadReport(total: total, line: access.dialogue.makeProgressLine(), step: "loading the rows")
        return try await report.whileShown { try await transfer(reporting: report, via: access) }
    }

    private func transfer(reporting report: LoadReport, via access: SwapAccess) async throws -> [String] {
        let stopping: @Sendable () -> Bool = { access.isStopping }
        let lost = PostgresTransfer.lost
        switch source {
        case .file(let descriptor, _):
            let input = LoadInput(descriptor: descriptor)
            let data: @Sendable () async throws -> [UInt8]? = {
                let piece: [UInt8]? = try await input.next(report, stopping: stopping)
                if piece == nil { report.begin("finishing the rows, indexes and statistics") }
                return piece
            }
            let job = PostgresTransfer(from: .input, to: loaded.target, on: primary.name)
            return try await access.runJob(job, on: primary, data: data, stopping: stopping, ifLost: lost)
        case .server(let url, let password):
            let server = PostgresTransfer.Source.server(url: url.text, password: password.reveal())
            let job = PostgresTransfer(from: server, to: loaded.target, on: primary.name)
            return try await access.runJob(job, on: primary, stopping: stopping, ifLost: lost) { report.add($0) }
        }
    }

    /// Reads the current database, or returns nil if that fails.
    private func outline() async -> PostgresOutline? {
        let database = name
        return try? await postgres.withClient(on: primary) { try await PostgresOutline(of: database, by: $0) }
    }

    private func verdict(since before: PostgresOutline?) async -> String {
        let after = await outline()
        return PostgresOutline.verdict(on: name, before: before, after: after)
    }
}
