import Estate
import FoundationEssentials
import Planning
import Systems

extension BackupClient {
    /// Backs up the named databases and volumes now, or everything if none is named.
    package func save(_ what: [String]) async throws {
        // An empty request makes the hosts refresh their lists of volumes and databases.
        _ = try await wish([])
        let known = try await report()
        let items = what.isEmpty ? known.items : try what.flatMap { try find($0, among: known.items) }
        let wishes = try await wish(items)
        let saved = try await follow(known.hosts.map(\.host)) { follower, _ in try await follower.follow(wishes) }
        if let warning = known.placeWarning { say("warning: \(warning)") }
        for record in saved.records { sayWarnings(of: record) }
        let failures =
            saved.records.compactMap { Self.failure(of: $0, before: known) }
            + saved.gone.map {
                Failure(.refused, "no host can back up \($0) now", next: "run `trivet status` to see what is wrong")
            }
        guard failures.isEmpty else { throw Failures(all: failures) }
        let read = saved.records.compactMap(\.read).reduce(0, +)
        let added = saved.records.compactMap(\.added).reduce(0, +)
        say("\(saved.records.count) saved: \(ByteCount.text(read)) read, \(ByteCount.text(added)) of it new")
    }

    /// Runs restore tests of the named databases and volumes, or verifies a part of the repository if none is named.
    package func check(_ what: [String]) async throws {
        let backups = try await report()
        let known = backups.items.filter { $0.kind.isData }
        for item in try what.flatMap({ try find($0, among: known) }) {
            let record = try await perform(.prove(item, rows: backups.proof(of: item)?.rows))
            try record.check()
            sayWarnings(of: record)
            say("\(item): \(record.words.split(separator: "\n").last ?? "")")
        }
        guard what.isEmpty else { return }
        try await perform(.check(part: Int.random(in: 0..<30))).check()
        say("no errors were found in the checked part of the repository")
    }

    private func sayWarnings(of record: BackupRecord) {
        for warning in record.warnings ?? [] { say("warning: \(record.job): \(warning)".visible) }
    }

    private static func failure(of record: BackupRecord, before known: EstateBackups) -> Failure? {
        guard let problem = record.problem, let item = record.job.item else { return nil }
        // Mention the last good backup only if it is known. Before the repository has been read, a backup may exist
        // without being listed.
        let isKnown = known.shelf != nil || known.saved(item) != nil
        let lastGood = isKnown ? "; \(known.lastGoodBackup(of: item, now: Date()))" : ""
        return Failure(
            .refused,
            "\(record.job) failed\(lastGood)",
            host: record.host,
            words: problem,
            next: "trivet backup"
        )
    }
}
