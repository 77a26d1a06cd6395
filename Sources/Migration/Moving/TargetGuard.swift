import Hosts
import Planning

/// Keeps a move from copying over data that only its target has. See docs/internals/migration.md, "Data on the target".
struct TargetGuard: Sendable {
    /// The data on the target that did not come from Trivet's own copy.
    struct Review: Sendable {
        /// One sentence for each finding.
        var findings: [String] = []
        var foldersToSave: [MovePlan.Folder] = []
        /// The databases with a finding.
        var changedDatabases: Set<String> = []
        /// The checksums of the databases that hold nothing but Trivet's own copy.
        var copies: [String: TableChecksums] = [:]
    }

    let files: MovedFiles
    let databases: DatabaseMove

    private var context: MoveContext { files.context }
    private var request: MoveRequest { context.request }
    private var target: MoveSide { request.target }
    private var sql: MoveSQL { databases.sql }

    /// Copies the files and databases to the target. If the target has data of its own, the operator must have accepted
    /// its replacement, and that data is saved first.
    ///
    /// - Parameter prepare: runs once the copy is allowed, and before anything is replaced.
    /// - Returns: the decision that the operator has accepted, or nil if none was needed.
    @discardableResult
    func copy(prepare: () async throws -> Void = {}) async throws -> MoveDecision? {
        let review = try await review()
        let decision = try acceptedDecision(for: review)
        try await prepare()
        for folder in review.foldersToSave { try await files.saveTarget(of: folder) }
        var databases = databases
        // The old server's databases are always kept, because a move back can still fail.
        if target == .estate { databases.sql.disposableDatabases = Set(review.copies.keys) }
        try await writing(after: review) {
            try await files.copyAll()
            try await databases.copy()
            context.say("The outage will last as long as stopping and starting the application, plus these steps:")
            try await context.step("last pass over the files") { try await files.copyChanges(isTimed: true) }
            try await databases.timeFinalSync()
        }
        return decision
    }

    /// Copies the last files and rows at the same time. It waits for both even if one fails, so that no copy outlives
    /// the undo. It then records the source's state, so that a move in the other direction notices later changes there.
    func copyFinalChanges() async throws {
        async let copied = Result<Double, any Error>.of {
            try await files.copyFinalChanges()
            return try await context.clock(of: request.source)
        }
        let rows = await Result<[String: TableChecksums], any Error>.of { try await databases.finalSync() }
        let time = try await copied.get()
        try context.recordIdle(request.source, time: time, checksums: rows.get())
    }

    private func writing(after review: Review, _ body: () async throws -> Void) async throws {
        try context.recordIdle(target, time: nil)
        if target == .estate { try context.changeRecord { $0.hasMoved = false } }
        do {
            try await body()
        } catch {
            try? await recordTarget(omitting: review.changedDatabases) { name, sums in review.copies[name] == sums }
            throw error
        }
        try await recordTarget { _, _ in true }
    }

    /// Records the target after a failed cut-over. A database counts as a copy only if it equals the stopped source.
    func recordFailedCutOver() async throws {
        let idle = context.record.idle
        let source: [String: TableChecksums] = idle?.side == request.source ? idle?.checksums ?? [:] : [:]
        try await recordTarget { name, sums in source[name] == sums }
    }

    /// Records the target's state, so that the next attempt notices later changes.
    ///
    /// - Parameters:
    ///   - omitted: the databases that may still hold the operator's own data, about which the next attempt asks again.
    ///   - isCopy: whether a database with these checksums is known to hold nothing but Trivet's own copy.
    private func recordTarget(omitting omitted: Set<String> = [], isCopy: (String, TableChecksums) -> Bool) async throws
    {
        // If the target cannot be read now, its state stays unknown.
        try context.recordIdle(target, time: nil)
        var idle = MoveRecord.IdleSide(side: target, volumes: request.plan.folders.map(\.volume))
        var unproven: Set<String> = []
        for name in request.plan.databases where !omitted.contains(name) {
            guard try await !isReplica(name) else { continue }
            let sums = try await sql.checksums(of: name, on: target)
            idle.checksums[name] = sums
            if !isCopy(name, sums) { unproven.insert(name) }
        }
        idle.unproven = unproven
        idle.time = try await context.clock(of: target)
        try context.changeRecord { $0.idle = idle }
    }

    private func acceptedDecision(for review: Review) throws -> MoveDecision? {
        guard !review.findings.isEmpty else { return nil }
        let decision = MoveDecision(name: "overwrite-\(target.rawValue)", text: review.findings.joined(separator: "\n"))
        if request.accepted.contains(decision.name) { return decision }
        let command = "trivet move \(request.app)\(request.isBack ? " --back" : "") --accept \(decision.name)"
        let alternative = request.isBack ? "" : " To keep using the estate's data, run `trivet service resume` instead."
        throw Failure(
            .refused,
            "\(context.title(of: target)) may have data of \(request.app) that \(context.title(of: request.source)) "
                + "lacks, so nothing was copied",
            words: decision.text,
            next:
                "stop whatever writes there. Then run `\(command)`, which saves that data and replaces it.\(alternative)"
        )
    }

    private func review() async throws -> Review {
        let record = context.record
        let known = record.idle?.side == target ? record.idle : nil
        var review = Review()
        if target == .estate, record.hasMoved {
            review.findings.append("\(request.app) has already moved to the estate.")
        }
        // Earlier releases recorded nothing, but the old server knows when the application left.
        let departure: Double? = request.isBack ? try await OldApplication(context: context).departure() : nil
        for folder in request.plan.folders {
            let own = known?.volumes.contains(folder.volume) == true ? known : nil
            if let own, own.time == nil {
                if try await needsSavingAfterInterruption(folder) { review.foldersToSave.append(folder) }
                continue
            }
            let since = own?.time ?? departure
            let names = try await files.files(of: folder, on: target, changedSince: since)
            guard !names.isEmpty else { continue }
            let place = request.isBack ? folder.path : "The volume \(folder.volume)"
            review.findings.append(
                "\(place) has \(since == nil ? "files" : "new or changed files"): \(Self.list(names))"
            )
            review.foldersToSave.append(folder)
        }
        // After an interruption, no database counts as a copy, so all tables are kept.
        if let known, known.time == nil { return review }
        // A replica changes all the time. Its tables are set aside before another dump replaces them.
        for name in request.plan.databases where try await !isReplica(name) {
            let recorded = known?.checksums[name]
            let tables = try await changedTables(of: name, recorded: recorded, since: departure)
            guard !tables.isEmpty else {
                if known?.unproven?.contains(name) != true { review.copies[name] = recorded }
                continue
            }
            let kind = recorded == nil && departure == nil ? "tables" : "changed tables"
            review.findings.append("The database \(name) has \(kind): \(Self.list(tables))")
            review.changedDatabases.insert(name)
        }
        return review
    }

    /// Nothing tells the files of an interrupted copy from those that somebody has written since. On the old server,
    /// rsync itself keeps the files that it replaces.
    private func needsSavingAfterInterruption(_ folder: MovePlan.Folder) async throws -> Bool {
        guard target == .estate else { return false }
        guard try await !files.files(of: folder, on: target, changedSince: nil).isEmpty else { return false }
        context.say("an earlier move was interrupted, so the volume \(folder.volume) is saved before it is replaced")
        return true
    }

    private func isReplica(_ database: String) async throws -> Bool {
        // MySQL is never a replica, and lacks the statement that would tell.
        guard try await databases.canReplicate() else { return false }
        return try await DatabaseReplica(sql: sql, database: database, side: target).status() != nil
    }

    private func changedTables(of database: String, recorded: TableChecksums?, since time: Double?) async throws
        -> [String]
    {
        if let recorded {
            let now = try await sql.checksums(of: database, on: target)
            return now.keys.filter { now[$0] != recorded[$0] }.sorted()
        }
        // The tables are kept even if no change is found.
        return try await sql.tablesWritten(in: database, on: target, since: time)
    }

    private static func list(_ names: [String]) -> String {
        let shown = names.prefix(MovedFiles.listedNames).map { String($0.prefix(200)) }.joined(separator: ", ")
        return names.count > MovedFiles.listedNames ? "\(shown) and more" : shown
    }
}
