import FoundationEssentials
import Planning
import Systems

/// The page that shows each item's last backup and last restore test.
struct BackupsPage: Page {
    static let path = "/backups"
    static let title = "Backups"
    let command = "trivet backup"

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        guard let backups = snapshot.backups, backups.settings != nil else {
            return """
                <h1>Backups</h1>
                <p>\(PageText.bad("Off-site backups are not set up."))</p>
                <p>Add <code>backup: sftp:box@backup.example:/trivet</code> to the estate file, then run <code>trivet backup init</code>.</p>
                """
        }
        let problems =
            backups.problems(now: now).map { "<li>\(PageText.bad($0))</li>" as HTML }
            + backups.warnings.map { "<li>\(PageText.warning($0))</li>" as HTML }
        return """
            <h1>Backups</h1>
            \(problems.isEmpty ? "" : "<ul class=\"todo\">\(problems)</ul>" as HTML)
            <table><thead><tr><th scope="col">Item</th><th scope="col">Last backup</th><th scope="col">Last restore test</th><th scope="col">Actions</th></tr></thead>
            <tbody>\(backups.items.map { Self.row($0, backups, snapshot, now) })</tbody></table>
            """
    }

    private static func row(_ item: BackupItem, _ backups: EstateBackups, _ snapshot: Snapshot, _ now: Date) -> HTML {
        let saved = backups.saved(item).map { PageText.good(PageText.ago($0, now)) } ?? PageText.warning("never")
        let state = backups.running(item) == nil ? saved : PageText.warning("running")
        let proof = backups.proof(of: item).map {
            $0.problem == nil ? PageText.good(PageText.ago($0.began, now)) : PageText.bad("failed")
        }
        return """
            <tr><td>\(PageText.name(item.rawValue))</td><td>\(state)</td><td>\(proof)</td><td class="num">\(buttons(item, snapshot))</td></tr>
            """
    }

    static func buttons(_ item: BackupItem, _ snapshot: Snapshot) -> [HTML] {
        // The console restores only copies of volumes and databases. A stack's dump can only replace the current data.
        let hasCopies = item.kind.isData && item.kind != .dump && !item.kind.isHostData
        let actions: [ConsoleAction] = hasCopies ? [.restore, .save] : [.save]
        return actions.filter { $0.isPossible(item.rawValue, "", snapshot) }.map { $0.link(item.rawValue) }
    }
}
