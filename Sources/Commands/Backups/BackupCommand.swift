import ArgumentParser
import EngineTypes
import Estate
import FoundationEssentials
import Operations
import Planning
import Systems

struct BackupCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup",
        abstract: "Manage off-site backups of databases, volumes, images and the estate's files.",
        discussion: """
            Add a line such as `backup: sftp:box@backup.example:/trivet` to the estate file, and run `trivet backup
            init`. The hosts then make backups automatically.

            EXAMPLES
              trivet backup init          set up the repository and the hosts' login
              trivet backup               show when each item was last backed up
              trivet backup run           back up now, and show the progress
              trivet backup sheet | lp    print the recovery sheet
            """,
        subcommands: [
            BackupStatusCommand.self, BackupInitCommand.self, BackupRunCommand.self, BackupListCommand.self,
            BackupCheckCommand.self, BackupPruneCommand.self, BackupSheetCommand.self, BackupDumpCommand.self,
            BackupRotateCommand.self,
        ],
        defaultSubcommand: BackupStatusCommand.self
    )
}

struct BackupStatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show when each item was last backed up.",
        discussion: """
            Exits with code 1 if a backup is overdue or has failed.

            EXAMPLES
              trivet backup status
              trivet backup status --format json
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let client = try BackupClient(estate.context())
        let backups = try await client.report()
        let ranges = await client.restoreRanges(in: backups)
        let report = BackupReport(backups, ranges: ranges, now: Date())
        try Listing.print(report, as: format, text: BackupText.render(backups, ranges: ranges, now: Date()))
        if !backups.problems(now: Date()).isEmpty { throw SilentExit(status: ExitCode.failed.rawValue) }
    }
}

/// The JSON output of `trivet backup status`: the hosts' reports, and the problems derived from them.
private struct BackupReport: Encodable {
    var hosts: [HostBackups]
    var missing: [String: String]
    var settings: BackupSettings?
    var problems: [String]
    var warnings: [String]
    /// The start time of the last complete backup, by item.
    var saved: [String: Date]
    /// How far back each database can be restored, by item. It is nil if the repository could not be listed.
    var restorable: [String: RestoreRange]?

    init(_ backups: EstateBackups, ranges: [BackupItem: RestoreRange]?, now: Date) {
        if let ranges { restorable = Dictionary(uniqueKeysWithValues: ranges.map { ($0.key.rawValue, $0.value) }) }
        hosts = backups.hosts
        missing = backups.missing
        settings = backups.settings
        problems = backups.problems(now: now)
        warnings = backups.warnings
        saved = backups.items.reduce(into: [:]) { $0[$1.rawValue] = backups.saved($1) }
    }
}

/// Formats the text output of `trivet backup status`.
enum BackupText {
    /// - Parameter ranges: how far back the databases can be restored, or nil if that is unknown.
    static func render(_ backups: EstateBackups, ranges: [BackupItem: RestoreRange]? = [:], now: Date) -> String {
        guard !backups.awaitsSetup else {
            return "backups are not set up yet\n    → \(EstateBackups.setup)"
        }
        let problems = backups.problems(now: now)
        let rows = backups.items.map { cells($0, backups, now) }
        var lines = [first(backups, problems, now)] + problems.map { "  \(Paint.red("✗")) \(Terminal.visible($0))" }
        let warnings: [String] = backups.warnings + backups.silentHosts
        lines += warnings.map { "  \(Paint.yellow("!")) \(Terminal.visible($0))" }
        let jobs = backups.records.filter { $0.isRunning && $0.job != $0.job.item.map(BackupJob.save) }
        lines += jobs.map { "  \($0.host) is \($0.job)" }
        lines += ["", Listing.table([["ITEM", "SAVED", "TESTED", "STATE", "READ", "NEW", "HOST"]] + rows)]
        return (lines + rangeLines(ranges)).joined(separator: "\n")
    }

    private static func rangeLines(_ ranges: [BackupItem: RestoreRange]?) -> [String] {
        guard let ranges else {
            return [
                "", "The repository could not be listed, so the oldest backups are unknown. See `trivet backup list`.",
            ]
        }
        let rows: [[String]] = ranges.sorted { $0.key < $1.key }.map { item, range in
            // The next whole second is the first that `trivet restore --at` takes as later than the backup.
            let start: String? = range.anySecondSince.map { LocalTime.zonedText($0.addingTimeInterval(1)) }
            return ["\(item)", LocalTime.zonedText(range.oldest), start ?? "only its backups"]
        }
        return rows.isEmpty ? [] : ["", Listing.table([["DATABASE", "OLDEST BACKUP", "ANY SECOND SINCE"]] + rows)]
    }

    private static func first(_ backups: EstateBackups, _ problems: [String], _ now: Date) -> String {
        guard problems.isEmpty else { return Paint.red("not healthy:") }
        let times = backups.items.map { backups.saved($0) }
        guard let oldest = times.compactMap(\.self).min() else { return "there are no backups yet" }
        let missing = times.count { $0 == nil }
        let age = Age.text(max(0, Int(now.timeIntervalSince(oldest))))
        if missing == 0, !backups.silentHosts.isEmpty { return Paint.yellow("some data has no reliable backup:") }
        return missing == 0
            ? Paint.green("everything is backed up; the oldest backup started \(age) ago")
            : "\(missing) of \(times.count) items have no backup yet"
    }

    private static func state(of item: BackupItem, in backups: EstateBackups) -> String {
        if let running = backups.attempts(at: item).last(where: \.isRunning) {
            return running.lockWait == nil ? (running.percent ?? "running") : "waiting"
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
        abstract: "Back up everything now, or only the named items.",
        discussion: """
            The backups run on the hosts, and continue if you interrupt this command.

            EXAMPLES
              trivet backup run
              trivet backup run forum              back up one stack, database or volume
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(
        help: "The stacks, databases and volumes to back up. Defaults to all.",
        completion: .estate(.stacks, .databases, .volumes)
    )
    var what: [String] = []
    @Flag(help: "Save the dump of a stack's database even if it has shrunk by more than half.") var acceptSmaller =
        false

    func run() async throws {
        try await BackupClient(estate.context()).save(what, acceptsSmaller: acceptSmaller)
    }
}

struct BackupListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List all backups, newest first.",
        discussion: """
            EXAMPLES
              trivet backup list
              trivet backup list site_pages
            """,
        aliases: ["ls"]
    )

    struct Row: Listable, Decodable {
        var time: Date
        var what: String
        var id: String
        var partial: Bool
        static let columns = ["STARTED", "ITEM", "ID"]
        var cells: [String] { [time.ISO8601Format(), what, partial ? "\(id) (partial)" : id] }
    }

    @OptionGroup var estate: EstateOption
    @Argument(
        help: "List only the backups of this stack, database or volume.",
        completion: .estate(.stacks, .databases, .volumes)
    )
    var what: String?
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let catalog = try await BackupClient(estate.context()).catalog()
        let snapshots = catalog.backups
        let items = Set(snapshots.flatMap(\.tags).compactMap(BackupItem.init)).sorted()
        var meant: [String]?
        if let what { meant = try await BackupClient(estate.context()).find(what, among: items).map(\.rawValue) }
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
        abstract: "Test a restore, or check part of the repository for damage.",
        discussion: """
            The hosts do both automatically. They read one thirtieth of the repository each day, and test every database
            and volume each month.

            To test a database, a host loads it into a separate server and counts its rows. To test a volume, it
            restores and compares 200 files. The dump of a stack's own database is loaded into a throwaway container.

            EXAMPLES
              trivet backup check                 check the repository for damage
              trivet backup check forum           test that forum can be restored
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The stacks, databases and volumes to test.", completion: .estate(.stacks, .databases, .volumes))
    var what: [String] = []

    func run() async throws {
        try await BackupClient(estate.context()).check(what)
    }
}

struct BackupPruneCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "prune",
        abstract: "Remove expired backups and free their space.",
        discussion: """
            `backup.keep` sets the retention. Backups younger than 30 days never expire.

            The hosts remove expired backups weekly. With `append_only` they cannot, so you must run this command
            yourself. It then needs your key and restic on this machine.

            EXAMPLES
              trivet backup prune
              trivet backup prune 3d3dd757      also remove this backup, whatever its age
            """,
        aliases: ["tidy"]
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The IDs of additional backups to remove.") var ids: [String] = []
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

    func run() async throws {
        try await BackupTidying(estate.context(assumeYes: yes), ids: ids).run()
    }
}
