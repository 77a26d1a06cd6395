import FoundationEssentials
import Systems

/// What is saved, since when, and when it was last restored to try it.
struct BackupsPage: Page {
    static let path = "/backups"
    static let title = "Backups"
    let command = "trivet backup"

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        guard let backups = snapshot.backups, backups.settings != nil else {
            return """
                <h1>Backups</h1>
                <p>\(Words.bad("Nothing is saved away from the hosts."))</p>
                <p>Write <code>backup: sftp:box@backup.example:/trivet</code> in the estate file, then <code>trivet backup init</code>.</p>
                """
        }
        let problems =
            backups.problems(now: now).map { "<li>\(Words.bad($0))</li>" as HTML }
            + backups.warnings.map { "<li>\(Words.warning($0))</li>" as HTML }
        return """
            <h1>Backups</h1>
            \(problems.isEmpty ? "" : "<ul class=\"todo\">\(problems)</ul>" as HTML)
            <table><thead><tr><th scope="col">What</th><th scope="col">Saved</th><th scope="col">Restored to try it</th><th scope="col">To do</th></tr></thead>
            <tbody>\(backups.items.map { Self.row($0, backups, snapshot, now) })</tbody></table>
            """
    }

    private static func row(_ item: BackupItem, _ backups: EstateBackups, _ snapshot: Snapshot, _ now: Date) -> HTML {
        let saved = backups.saved(item).map { Words.good(Words.ago($0, now)) } ?? Words.warning("never")
        let state = backups.running(item) == nil ? saved : Words.warning("now")
        let proof = backups.proof(of: item).map {
            $0.problem == nil ? Words.good(Words.ago($0.began, now)) : Words.bad("failed")
        }
        let actions = ((item.kind.isData ? [.restore] : []) + [ConsoleAction.save]).filter {
            $0.isPossible(item.rawValue, "", snapshot)
        }
        return """
            <tr><td>\(item.rawValue)</td><td>\(state)</td><td>\(proof)</td><td class="num">\(actions.map { $0.link(item.rawValue) })</td></tr>
            """
    }
}
