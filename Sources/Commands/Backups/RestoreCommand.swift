import ArgumentParser
import Operations
import Engines
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// `trivet restore`
struct RestoreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Bring back a database, a table, a volume or a file as it was.",
        discussion: """
            What is restored gets a name of its own, with the day that it is of; --as chooses another. What was lost altogether may
            have its own name again. With --replace it takes the place of what is there, which stays under a name with the time.

            EXAMPLES
              trivet restore forum                          the newest backup of a database, as forum_2026_12_20
              trivet restore forum --at "2026-12-20 14:03"  as it was then, whatever was done to it since
              trivet restore forum --table posts --replace  one table, in the place of the one that is there
              trivet restore site_pages --at 2026-12-16     a volume as it was on that day
              trivet restore site_pages/wxsim/latest.csv    one file, beside its volume's others
              trivet restore --all                          after `trivet recover`: all that is not there
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "A database, a volume, or a path on a volume.", completion: .estate(.databases, .volumes)) var what:
        String?
    @Option(
        help: ArgumentHelp(
            "As it was then: 2026-12-16, \"2026-12-16 14:00:30\", or 3d ago. Databases to the second for a day, all else by the newest backup before.",
            valueName: "time"
        )
    )
    var at: String?
    @Option(name: .customLong("as"), help: ArgumentHelp("What it is to be called.", valueName: "name")) var name:
        String?
    @Option(help: ArgumentHelp("Of a database this table alone.", valueName: "name")) var table: String?
    @Flag(help: "In the place of what is there.") var replace = false
    @Flag(help: "All databases, volumes and images that are not there.") var all = false
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func validate() throws {
        guard all == (what == nil) else { throw ValidationError("name what is wanted, or say --all") }
        if all, name != nil || table != nil || replace {
            throw ValidationError("--as, --table and --replace belong to one thing")
        }
    }

    func run() async throws {
        let view = try BackupView(estate)
        let limit = try at.map(Self.time) ?? .distantFuture
        let snapshots = try await view.snapshots().filter { $0.time <= limit }
        var newest: [BackupItem: Restic.Snapshot] = [:]
        for snapshot in snapshots {
            for item in snapshot.tags.compactMap(BackupItem.init) where newest[item] == nil { newest[item] = snapshot }
        }
        let every = try view.workspace.estate().backup?.every ?? 0
        var restores = try all ? Self.everything(newest, among: snapshots, every: every) : [one(newest, view)]
        guard !restores.isEmpty else {
            throw Failure(.invalid, "there is no backup of that time", next: "`trivet backup list` shows all")
        }
        if at != nil, restores[0].item.kind == .database, !all {
            let hosts = try await view.report().hosts
            restores[0] = carried(restores[0], to: min(limit, Date()), by: hosts)
        }
        if let long = restores.first(where: { $0.item.kind == .database && $0.into.utf8.count > 64 }) {
            throw Failure(.invalid, "`\(long.into)` is longer than a database's name may be", next: "--as NAME")
        }
        let replacing = replace ? try replacing(restores[0]) : nil
        for restore in restores { Terminal.say("  + \(Self.plan(restore))") }
        if let replacing { Terminal.say("  ~ \(replacing.plan)") }
        try Terminal.agree("Restore it?", otherwise: "nothing was restored", isSaid: yes)
        let (hosts, first) = (try await view.report().hosts, try view.workspace.estate().hosts.first?.name)
        try await view.follow(hosts.map(\.host)) { [all, restores] follower, report in
            try await Restorer(follower, isAll: all, report: report).run(restores, on: hosts, first: first)
        }
        if let losses = try await replacing?.losses() {
            Terminal.say("  - \(losses)")
            let otherwise = "\(restores[0].into) stays beside what is there"
            try Terminal.agree("Replace it all the same?", otherwise: otherwise, isSaid: yes)
        }
        try await replacing?.run()
    }

    /// Nil of a path, which its host puts into its place itself.
    private func replacing(_ restore: BackupRestore) throws -> (any Replacing)? {
        let (now, other) = (restore.item.volume, restore.into)
        switch restore.item.kind {
        case .database: return try DbReplacing(view: try DbView(estate), database: now, other: other, table: table)
        case .volume where restore.path == nil:
            return try VolumeReplacing(view: try VolumeView(estate), name: now, other: other)
        default: return nil
        }
    }

    private func one(_ newest: [BackupItem: Restic.Snapshot], _ view: BackupView) throws -> BackupRestore {
        let text = what ?? ""
        let items = newest.keys.filter { [.database, .volume].contains($0.kind) }.sorted()
        var (found, path) = (BackupItem.named(text, among: items), String?.none)
        // `site_pages/wxsim/latest.csv`
        if found.isEmpty, let rest = text.bytes(after: "/") {
            found = BackupItem.named(text.bytes(before: "/"), among: items).filter { $0.kind == .volume }
            path = rest
        }
        guard found.count < 2 else {
            throw Failure(
                .invalid,
                "`\(text)` may be \(found.map(\.rawValue).joined(separator: " or "))",
                next: "write the whole name"
            )
        }
        guard let item = found.first, let snapshot = newest[item] else {
            let time = at.map { " of \($0) or before" } ?? ""
            throw Failure(.invalid, "there is no backup of `\(text)`\(time)", next: "`trivet backup list` shows all")
        }
        if let path,
            path.isEmpty
                || path.splitBytes(at: "/", keepingEmpty: true).contains(where: {
                    ["", "..", "."].contains($0)
                })
        {
            throw Failure(
                .invalid,
                "`\(path)` is no path on a volume",
                next: "trivet restore site_pages/wxsim/latest.csv"
            )
        }
        guard table == nil || item.kind == .database else {
            throw Failure(.invalid, "\(item) has no tables", next: "leave --table out")
        }
        let day = LocalTime.text(snapshot.time).prefix(10)
        let file = path?.splitBytes(at: "/").last
        let usual =
            file.map { replace ? LocalTime.replaced($0, at: Date()) : "\(day)-\($0)" }
            ?? "\(stem(item))_\(day.replacingBytes("-", with: "_"))"
        guard name.map(VolumeName.isValid) ?? true else {
            throw Failure(.invalid, "`\(name ?? "")` cannot name it", next: "use letters, digits, `_`, `.` and `-`")
        }
        return BackupRestore(
            item: item,
            snapshot: snapshot,
            into: name ?? usual,
            path: path,
            table: table,
            isInPlace: path == nil || !replace ? nil : true
        )
    }

    private func stem(_ item: BackupItem) -> String { item.volume + (table.map { "_\($0)" } ?? "") }

    /// A database goes on from its backup to the moment itself, where a member still has the changes between.
    private func carried(_ restore: BackupRestore, to moment: Date, by hosts: [HostBackups]) -> BackupRestore {
        // With a backup's own time nothing is added.
        guard moment.timeIntervalSince(restore.snapshot.time) >= 1,
            hosts.contains(where: { $0.hasChanges(since: restore.snapshot.time) })
        else { return restore }
        var restore = restore
        // As it comes back from the host.
        restore.until = Date(timeIntervalSince1970: moment.timeIntervalSince1970.rounded(.down))
        let time = LocalTime.text(moment).prefix(16).filter { $0 != ":" }.map { $0.isNumber ? $0 : "_" }
        restore.into = name ?? "\(stem(restore.item))_\(String(time))"
        return restore
    }

    /// What there was in the end: not what had been removed long before, and of a volume that was once one host's and later each
    /// host's the latter.
    static func everything(
        _ newest: [BackupItem: Restic.Snapshot],
        among all: [Restic.Snapshot],
        every: Int
    ) -> [BackupRestore] {
        // Nights without any backup do not count: the hosts may have been gone for long.
        func nights(since time: Date) -> Int {
            Set(all.filter { $0.time > time }.map { Int($0.time.timeIntervalSince1970 / 86_400) }).count
        }
        let recent = newest.filter { item, snapshot in
            guard ![.estate, .users].contains(item.kind) else { return false }
            let others = newest.filter { other, _ in
                other.kind == item.kind && other.volume == item.volume
                    && (other.name == other.volume) != (item.name == item.volume)
            }
            return nights(since: snapshot.time) <= max(7, 2 * every / 86_400)
                && others.values.allSatisfy { $0.time <= snapshot.time }
        }
        return recent.sorted { $0.key < $1.key }.map { BackupRestore(item: $0, snapshot: $1, into: $0.volume) }
    }

    private static func plan(_ restore: BackupRestore) -> String {
        let time = LocalTime.text(restore.snapshot.time)
        if let path = restore.path, restore.isInPlace == true {
            return
                "\(path) of \(time), in its place in the volume \(restore.item.volume); what is there stays beside it, as \(restore.into)"
        }
        if let path = restore.path {
            return "\(path) of \(time), as \(restore.into) in the volume \(restore.item.volume)"
        }
        let table = restore.table.map { "\($0) of " } ?? ""
        let what = restore.item.kind == .registry ? "the registry's images" : "\(table)\(restore.item)"
        if let moment = restore.until {
            return
                "\(what) as it was at \(LocalTime.text(moment)), as \(restore.into): its backup of \(time), and the changes since"
        }
        return "\(what) of \(time)" + (restore.into == restore.item.volume ? "" : ", as \(restore.into)")
    }

    /// A day ends with its last second.
    static func time(_ text: String) throws -> Date {
        // As `date +%s` writes it.
        if text.hasPrefix("@"), let seconds = Double(text.dropFirst()) { return Date(timeIntervalSince1970: seconds) }
        // As `trivet backup list` does.
        if let time = try? Date(text, strategy: .iso8601) { return time }
        if let ago = Periods.seconds(text) { return Date().addingTimeInterval(-Double(ago)) }
        let numbers = text.split { !$0.isNumber }.compactMap { Int32($0) }
        guard [3, 5, 6].contains(numbers.count), numbers[0] > 1900,
            let time = LocalTime.date(numbers.count == 3 ? numbers + [23, 59, 59] : numbers)
        else {
            throw Failure(
                .invalid,
                "`\(text)` is no time",
                next: "--at 2026-12-16, --at \"2026-12-16 14:00\" or --at 3d"
            )
        }
        return time
    }
}
