import ArgumentParser
import EngineTypes
import Estate
import FoundationEssentials
import Operations
import Systems

/// `trivet backup`
struct BackupCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup",
        abstract: "What is saved away from the estate: databases, volumes, images, the estate itself.",
        discussion: """
            `backup: sftp:box@backup.example:/trivet` in the estate file is all it takes; hosts then save by themselves.

            EXAMPLES
              trivet backup init          once: a login for the hosts, and the repository
              trivet backup               is all saved, and when?
              trivet backup run           now, and see how it goes
              trivet backup sheet | lp    the page that brings the estate back when all else is lost
            """,
        subcommands: [
            BackupStatusCommand.self, BackupInitCommand.self, BackupRunCommand.self, BackupListCommand.self,
            BackupCheckCommand.self, BackupTidyCommand.self, BackupSheetCommand.self,
        ],
        defaultSubcommand: BackupStatusCommand.self
    )
}

struct BackupStatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Is all saved, and when?",
        discussion: """
            Ends with code 1 while something is late or fails.

            EXAMPLES
              trivet backup status
              trivet backup status --format json
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func run() async throws {
        let backups = try await BackupClient(estate.context()).report()
        switch format {
        case .json: try Listing.json(BackupReport(backups, now: Date()))
        case .text: print(BackupText.render(backups, now: Date()))
        }
        if !backups.problems(now: Date()).isEmpty { throw EndedWith(status: ExitCode.failed.rawValue) }
    }
}

/// The hosts' reports, and the conclusions that the text shows.
private struct BackupReport: Encodable {
    var hosts: [HostBackups]
    var missing: [String: String]
    var settings: BackupSettings?
    var problems: [String]
    var warnings: [String]
    /// Item → the start of its last complete backup.
    var saved: [String: Date]

    init(_ backups: EstateBackups, now: Date) {
        hosts = backups.hosts
        missing = backups.missing
        settings = backups.settings
        problems = backups.problems(now: now)
        warnings = backups.warnings
        saved = backups.items.reduce(into: [:]) { $0[$1.rawValue] = backups.saved($1) }
    }
}

/// Backups as people read them.
enum BackupText {
    static func render(_ backups: EstateBackups, now: Date) -> String {
        guard !backups.awaitsSetup else {
            return "backups are not set up yet\n    → \(EstateBackups.setup)"
        }
        let problems = backups.problems(now: now)
        let rows = backups.items.map { cells($0, backups, now) }
        var lines = [first(backups, problems, now)] + problems.map { "  \(Paint.red("✗")) \(Terminal.visible($0))" }
        lines += backups.warnings.map { "  \(Paint.yellow("!")) \(Terminal.visible($0))" }
        let jobs = backups.records.filter { $0.isRunning && $0.job != $0.job.item.map(BackupJob.save) }
        return
            (lines + jobs.map { "  \($0.host) is \($0.job)" }
            + ["", Listing.table([["WHAT", "SAVED", "TRIED", "NOW", "READ", "NEW", "BY"]] + rows)]).joined(
                separator: "\n"
            )
    }

    private static func first(_ backups: EstateBackups, _ problems: [String], _ now: Date) -> String {
        guard problems.isEmpty else { return Paint.red("not well:") }
        let times = backups.items.map { backups.saved($0) }
        guard let oldest = times.compactMap(\.self).min() else { return "nothing is saved yet" }
        let missing = times.count { $0 == nil }
        let age = Age.text(max(0, Int(now.timeIntervalSince(oldest))))
        return missing == 0
            ? Paint.green("all is saved; the oldest backup was begun \(age) ago")
            : "\(missing) of \(times.count) are not saved yet"
    }

    private static func state(of item: BackupItem, in backups: EstateBackups) -> String {
        if let running = backups.attempts(at: item).last(where: \.isRunning) {
            return running.lockWait == nil ? running.percent : "waiting"
        }
        if let failure = backups.failure(of: item) { return failure.isPartial ? "partial" : "failed" }
        return backups.partials(of: item).isEmpty ? "" : "partial"
    }

    private static func cells(_ item: BackupItem, _ backups: EstateBackups, _ now: Date) -> [String] {
        func age(_ time: Date) -> String { "\(Age.text(max(0, Int(now.timeIntervalSince(time))))) ago" }
        let proof = backups.proof(of: item)
        let last = backups.attempts(at: item).last
        return [
            "\(item)", backups.saved(item).map(age) ?? "never",
            proof.map { $0.problem == nil ? age($0.began) : "failed" } ?? "", state(of: item, in: backups),
            last?.read.map(ByteCount.text) ?? "", last?.added.map(ByteCount.text) ?? "",
            last?.host ?? "",
        ]
    }
}

struct BackupRunCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract: "Save all of it now, or one thing.",
        discussion: """
            The hosts do it; leaving this command does not stop them.

            EXAMPLES
              trivet backup run
              trivet backup run forum              a database or a volume
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "Databases and volumes; all when none is named.", completion: .estate(.databases, .volumes))
    var what: [String] = []

    func run() async throws {
        try await BackupClient(estate.context()).save(what)
    }
}

struct BackupListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "All backups that there are, the newest first.",
        discussion: """
            EXAMPLES
              trivet backup list
              trivet backup list site_pages
            """
    )

    struct Row: Listable, Decodable {
        var time: Date
        var what: String
        var id: String
        var partial: Bool
        static let columns = ["BEGUN", "WHAT", "ID"]
        var cells: [String] { [time.ISO8601Format(), what, partial ? "\(id) (partial)" : id] }
    }

    @OptionGroup var estate: EstateOption
    @Argument(help: "A database or a volume.", completion: .estate(.databases, .volumes)) var what: String?
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func run() async throws {
        let catalog = try await BackupClient(estate.context()).catalog()
        let snapshots = catalog.backups
        let items = Set(snapshots.flatMap(\.tags).compactMap(BackupItem.init)).sorted()
        let meant = try what.map { try BackupClient(estate.context()).find($0, among: items).map(\.rawValue) }
        let shown = snapshots.filter { snapshot in meant?.contains { snapshot.tags.contains($0) } ?? true }
        let rows = shown.map {
            Row(
                time: $0.time,
                what: $0.tags.joined(separator: " "),
                id: String($0.id.prefix(8)),
                partial: catalog.isPartial($0)
            )
        }
        try Listing.print(rows, as: format)
    }
}

struct BackupCheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Restore something aside and compare it, or read a part of the repository.",
        discussion: """
            Hosts do both by themselves: each day one of thirty parts, each month every database and volume. A database is loaded
            into a server of its own and its rows are counted; of a volume two hundred files are compared.

            EXAMPLES
              trivet backup check                 is nothing damaged where backups lie?
              trivet backup check forum           does it come back, and is it all there?
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "Databases and volumes.", completion: .estate(.databases, .volumes)) var what: [String] = []

    func run() async throws {
        try await BackupClient(estate.context()).check(what)
    }
}

struct BackupTidyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tidy",
        abstract: "Remove backups that have had their time, and free their room.",
        discussion: """
            `backup.keep` says what stays; nothing younger than 30 days ever goes. Hosts do it each week, but where they may only
            add (`append_only`): there it is yours to do, with your key and restic on this machine.

            EXAMPLES
              trivet backup tidy
              trivet backup tidy 3d3dd757      this backup too, whatever its time
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "Backups to remove besides, by their IDs.") var ids: [String] = []
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func run() async throws {
        try await BackupTidying(estate.context(assumeYes: yes), ids: ids).run()
    }
}
