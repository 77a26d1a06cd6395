import Escaping
import FoundationEssentials
import Hosts
import Planning
import Platform

/// Looks for writes to an application's old copy after its move. They show that a writer was left behind.
/// See docs/internals/migration.md, "The watch over the old copy".
struct OldCopyWatch: Sendable {
    /// The stored description of the old copy. It outlasts upgrades of Trivet, unlike a ``MoveRequest``.
    struct Subject: Codable {
        var isRoot: Bool
        var folders: [MovePlan.Folder]
        var databases: [String]
    }

    private let context: MoveContext
    private let sql: MoveSQL

    init(sql: MoveSQL) {
        self.sql = sql
        context = sql.context
    }

    init(context: MoveContext) { self.init(sql: MoveSQL(context: context)) }

    private var request: MoveRequest { context.request }
    private var subjectPath: String { "\(context.home)/\(OldCopyReport.watchedFolder)/\(request.app)" }
    private var reportPath: String {
        OldCopyReport.path(of: request.app, on: request.server, in: context.linksDirectory)
    }

    /// Returns the watches that have begun on this host.
    ///
    /// - Parameter model: a context whose request is replaced for each application.
    static func all(like model: MoveContext) -> [OldCopyWatch] {
        OldCopyReport.watched(in: model.linksDirectory).compactMap { server, app in
            var context = model
            context.request = MoveRequest(action: .review, app: app, server: server)
            guard let bytes = HostFile.read(OldCopyWatch(context: context).subjectPath),
                let subject = try? JSONDecoder().decode(Subject.self, from: Data(bytes))
            else { return nil }
            context.request.isRoot = subject.isRoot
            context.request.plan.folders = subject.folders
            context.request.plan.databases = subject.databases
            return OldCopyWatch(context: context)
        }
    }

    var server: String { request.server }

    func begin() throws {
        let subject = Subject(isRoot: request.isRoot, folders: request.plan.folders, databases: request.plan.databases)
        try HostFile.write(subjectPath, Array(try JSONEncoder().encode(subject)), mode: "0600", owner: nil, group: nil)
    }

    func end() throws {
        try HostFile.remove(subjectPath)
        try HostFile.remove(reportPath)
    }

    /// Searches the old copy, and stores the result. A failure becomes part of the report.
    ///
    /// - Parameter isThorough: whether to compare the checksums of all tables, and not only of those that MariaDB
    ///   remembers writing. That reads the whole database.
    func check(isThorough: Bool) async throws -> OldCopyReport {
        let record = context.record
        let empty = OldCopyReport(app: request.app, server: server)
        let earlier = OldCopyReport.stored(of: request.app, on: server, in: context.linksDirectory) ?? empty
        let report = await search(since: record.oldCopy, updating: earlier, isThorough: isThorough)
        // A move back may have begun meanwhile, and Trivet's own writes are no finding.
        guard context.record == record, HostFile.exists(subjectPath) else { return empty }
        try store(report)
        return report
    }

    /// Takes the old copy's present state as known, so that only later writes are reported.
    func accept() async throws {
        var state = MoveRecord.IdleSide(side: .oldServer, volumes: [], time: try await context.clock(of: .oldServer))
        for name in request.plan.databases { state.checksums[name] = try await sql.checksums(of: name, on: .oldServer) }
        try context.changeRecord { $0.reviewed = state }
        try store(OldCopyReport(app: request.app, server: server))
    }

    /// Leaves databases out while `trivet db follow` keeps them equal to the estate's.
    func suspend(_ databases: [String]) throws {
        guard var state = context.record.oldCopy else { return }
        for name in databases { state.checksums[name] = nil }
        try context.changeRecord { $0.reviewed = state }
    }

    /// Watches those databases again, from their present state on.
    func resume(_ databases: [String]) async throws {
        guard var state = context.record.oldCopy else { return }
        for name in databases where request.plan.databases.contains(name) && state.checksums[name] == nil {
            state.checksums[name] = try await sql.checksums(of: name, on: .oldServer)
        }
        try context.changeRecord { $0.reviewed = state }
    }

    /// Throws if the old copy has changed, unless the operator accepts that.
    ///
    /// - Returns: the reason why the old copy could not be searched, if any.
    func review(accepted: [String]) async throws -> String? {
        let report = try await check(isThorough: true)
        guard let problem = report.problem else { return report.error }
        guard accepted.contains(OldCopyReport.decision) else {
            throw Failure(.refused, problem, words: report.changes.joined(separator: "\n"), next: report.remedy)
        }
        if report.error == nil { try await accept() }
        return report.error
    }

    private func store(_ report: OldCopyReport) throws {
        try HostFile.write(reportPath, Array(try JSONEncoder().encode(report)), mode: "0600", owner: nil, group: nil)
    }

    /// Searches the files and the tables separately, so that a stopped database server hides no upload.
    private func search(since known: MoveRecord.IdleSide?, updating earlier: OldCopyReport, isThorough: Bool) async
        -> OldCopyReport
    {
        var report = earlier
        report.error = nil
        func note(_ error: any Error) {
            let failure = Failure.of(error, while: "the search")
            report.error = report.error ?? [failure.what, failure.words].compactMap(\.self).joined(separator: ": ")
        }
        do {
            let time = try await baseline(of: known)
            do { report.files = try await files(changedSince: time) } catch { note(error) }
            for name in request.plan.databases
            where isThorough || !report.tables.contains(where: { $0.hasBytePrefix("\(name).") }) {
                let new = try await tables(of: name, changedSince: time, from: known, isThorough: isThorough)
                // MariaDB forgets the times of writes when it restarts, so earlier findings stay.
                report.tables = Array(Set(report.tables + new.map { "\(name).\($0)" }).sorted().prefix(100))
            }
        } catch {
            note(error)
        }
        return report
    }

    /// Returns the time after which Trivet itself has not written to the old copy.
    private func baseline(of known: MoveRecord.IdleSide?) async throws -> Double {
        if let time = known?.time { return time }
        guard known == nil else { throw Failure(.failed, "a move back is copying, or was interrupted") }
        // Earlier releases recorded nothing, but the old server knows when the application left.
        guard let departure = try await OldApplication(context: context).departure() else {
            throw Failure(.failed, "\(server) does not know that \(request.app) has moved")
        }
        return departure
    }

    private func files(changedSince time: Double) async throws -> [String] {
        var paths: [String] = []
        for folder in request.plan.folders {
            let names = try await MovedFiles(context: context).files(of: folder, on: .oldServer, changedSince: time)
            paths += names.prefix(MovedFiles.listedNames).map { "\(folder.path)/\($0.prefix(200))" }
        }
        return paths
    }

    private func tables(
        of database: String,
        changedSince time: Double,
        from known: MoveRecord.IdleSide?,
        isThorough: Bool
    )
        async throws -> [String]
    {
        let written = try await sql.tablesWritten(in: database, on: .oldServer, since: time)
        guard let known else { return written }
        // Without checksums, the database is the replica of a move back.
        guard let recorded = known.checksums[database] else { return [] }
        let now = try await sql.checksums(of: database, on: .oldServer, only: isThorough ? nil : written)
        return now.keys.filter { now[$0] != recorded[$0] }
    }
}
