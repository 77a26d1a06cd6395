import AgentAPI
import ArgumentParser
import Estate
import Operations
import Platform
import Systems
import Workspace

struct StorageCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "storage",
        abstract: "Show the health of shared storage, and the progress of Ceph's recovery.",
        discussion: """
            Any host can report on the whole cluster. Exits with code 1 if there is a problem.

            EXAMPLES
              trivet storage
              trivet storage --format json | jq .mayLoseAHost
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let context = try estate.context()
        let workspace = context.workspace
        var report = try await EstateClient(context).get(StorageAPI.estate)
        // The snapshots cannot be listed while CephFS hangs, and the rest of the report matters most then.
        if report.status.isCeph, report.status.silence == nil, report.status.copies.blocked == 0,
            let past = try? await EstateClient(context).get(VolumesAPI.past, within: 3)
        {
            report.snapshots = .init(times: past.snapshots.filter(\.isAutomatic).map(\.time), bytes: past.heldBytes)
        }
        try Listing.print(report, as: format, text: StorageText.render(report, estate: workspace.draft().name))
        if !report.problems.isEmpty { throw SilentExit(status: ExitCode.failed.rawValue) }
    }
}

/// Formats the text output of `trivet storage`.
enum StorageText {
    static func render(_ report: StorageReport, estate: String) -> String {
        let line = line(report)
        var parts = ["\(estate): \(report.problems.isEmpty ? Paint.green(line) : Paint.red(line))"]
        parts += report.problems.map { "  \(Paint.red("✗")) \($0)" }
        parts += report.doing.map { "  \(Paint.yellow("↻")) \($0)" }
        parts += [""] + tables(report)
        if !report.details.isEmpty { parts += ["", "Ceph reports:"] + report.details.map { "    | \($0)" } }
        return parts.joined(separator: "\n")
    }

    static func line(_ report: StorageReport) -> String {
        guard report.status.isCeph else {
            return "volumes are stored in a local directory on each host: a volume does not follow its service"
        }
        let state: String =
            switch (report.problems.isEmpty, report.status.copies.blocked, report.doing.isEmpty) {
            case (true, _, true): "shared storage is fully replicated"
            case (true, _, false): "all is well, and Ceph is rebalancing data"
            case (false, _, _) where report.status.doubt != nil: "the state of shared storage is unknown"
            case (false, 0, _) where report.status.silence == nil: "shared storage is available, but not healthy"
            case (false, _, _)
            where report.status.silence == nil && report.status.copies.blocked < report.status.copies.parts:
                "shared storage is partly unavailable"
            default: "shared storage is unavailable"
            }
        let tolerance = report.refusal.map { "\(report.status.faultToleranceVerdict): \($0)" }
        return "\(state); \(tolerance ?? "the estate can survive the loss of any one host")"
    }

    private static func tables(_ report: StorageReport) -> [String] {
        var parts = [Listing.table(report.places)]
        if !report.disks.isEmpty {
            parts += ["", Listing.table(report.disks)]
            parts += report.disks.compactMap(\.advice).map { "    → \($0)" }
        }
        if let space = report.status.space {
            let left = report.left.map { "; \(ByteCount.text($0)) can still be written" } ?? ""
            let day =
                report.status.fullAt.map { "; at the current rate Ceph will be full on \(DayFormat.day($0))" } ?? ""
            parts += ["", "SPACE  \(Sizes.share(space)) of all disks used\(left)\(day)"]
        }
        if let snapshots = report.snapshots {
            let automatic: String =
                snapshots.oldest.map { "\(snapshots.count) automatic, back to \(LocalTime.text($0))" }
                ?? "no automatic ones; they need Ceph to be less than \(Int(AutomaticSnapshots.highestUsage * 100)) % full"
            let held: String = snapshots.bytes.map { "; all snapshots hold about \(ByteCount.text($0))" } ?? ""
            parts.append("SNAPSHOTS  \(automatic)\(held)")
        }
        return parts
    }
}

extension StorageReport.Place: Listable {
    static let columns = ["HOST", "MOUNT", "MONITOR", "METADATA SERVER", "CLIENT"]
    static let droppableColumns = ["CLIENT"]

    var cells: [String] {
        let state = files.map { $0.state.words + ($0.words.map { ": \($0)" } ?? "") } ?? "-"
        return [
            host, state, monitor.map { $0 ? "in the quorum" : "down" } ?? "-", server ?? "-", files?.client ?? "",
        ]
    }
}

extension CephMountStatus.State {
    var words: String {
        switch self {
        case .working: "mounted"
        case .hung: "no response"
        case .blocklisted: "blocklisted"
        case .broken: "broken"
        case .missing: "not mounted"
        }
    }
}

extension StorageReport.Disk: Listable {
    static let columns = ["HOST", "DISK", "STATE", "SPACE"]
    var cells: [String] { [host, name, state, Sizes.share(space)] }
}
