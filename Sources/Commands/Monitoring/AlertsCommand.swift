import AgentAPI
import ArgumentParser
import Engines
import Estate
import FoundationEssentials
import Operations
import Planning
import Systems

/// `trivet alerts`
struct AlertsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "alerts",
        abstract: "What is wrong now, who is told of it, and what is silenced.",
        discussion: """
            EXAMPLES
              trivet alerts                                                what fires now
              trivet alerts test                                           a message to everybody who is told
              trivet alerts silence merlin --for 2h --because "new disk"   a host, an alert or a watch
              trivet alerts chat                                           the number of your chat with a Telegram bot
            """,
        subcommands: [
            AlertsListCommand.self, AlertsSilenceCommand.self, AlertsUnsilenceCommand.self, AlertsTestCommand.self,
            AlertsChatCommand.self,
        ],
        defaultSubcommand: AlertsListCommand.self
    )
}

struct AlertsListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "What fires now, how each watch is, and the silences.",
        discussion: """
            Ends with code 1 while a critical alert fires. What was, `trivet events` tells.

            EXAMPLES
              trivet alerts
              trivet alerts list --format json
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func run() async throws {
        let client = EstateClient(try estate.context())
        let report = try await client.get(MonitoringAPI.alerts)
        switch format {
        case .json: try Listing.json(report)
        case .text: print(AlertsText.render(report, now: Date()))
        }
        if report.alerts.contains(where: { $0.severity == "critical" && $0.quiet == nil }) {
            throw EndedWith(status: ExitCode.failed.rawValue)
        }
    }
}

/// Alerts as people read them.
enum AlertsText {
    static func render(_ report: AlertsReport, now: Date) -> String {
        var lines = report.alerts.isEmpty ? [Paint.green("no alert fires")] : []
        for alert in report.alerts {
            let sign =
                alert.quiet != nil ? Paint.dim("·") : alert.severity == "critical" ? Paint.red("✗") : Paint.yellow("!")
            let since = Age.text(max(0, Int(now.timeIntervalSince(alert.since))))
            lines.append(
                "\(sign) \(Terminal.visible(alert.summary)), for \(since)\(alert.quiet.map { " (\($0))" } ?? "")"
            )
            if alert.next != AlertsReport.command { lines.append("    → \(Terminal.visible(alert.next))") }
        }
        if !report.watches.isEmpty {
            let rows = report.watches.map { watch in
                let last = watch.last.map { ", \(Age.text(max(0, Int(now.timeIntervalSince($0))))) ago" } ?? ""
                return [
                    "\(watch.isWell ? "✓" : "✗") \(watch.name)", Terminal.visible(watch.now) + last,
                    watch.address ?? "",
                ]
            }
            lines += ["", Listing.table([["WATCH", "NOW", "THE JOB CALLS"]] + rows)]
        }
        if !report.silences.isEmpty {
            lines += ["", Listing.table([AlertsReport.Silence.columns] + report.silences.map(\.cells))]
        }
        return lines.joined(separator: "\n")
    }
}

extension AlertsReport.Silence: Listable {
    static let columns = ["SILENCED", "UNTIL", "WHO", "WHY", "ID"]
    var cells: [String] { [what, until.ISO8601Format(), who, why, id] }
}

struct AlertsSilenceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "silence",
        abstract: "Tell nobody of a host, an alert or a watch for a while.",
        discussion: """
            A silence always ends. Draining and rebooting a host silences it by itself.

            EXAMPLES
              trivet alerts silence merlin --for 2h --because "new disk"
              trivet alerts silence DiskFills --for 3d --because "the new disks are ordered"
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "A host, an alert's name or a watch's name.", completion: .estate(.hosts)) var what: String
    @Option(name: .customLong("for"), help: ArgumentHelp("How long, such as 2h or 3d.", valueName: "time"))
    var length: String
    @Option(name: .customLong("because"), help: ArgumentHelp("Why; others read it.", valueName: "text")) var why: String

    func run() async throws {
        guard let seconds = Periods.seconds(length), seconds >= 60 else {
            throw Failure(.invalid, "`\(length)` is no time of a minute or more", next: "write it as in `--for 2h`")
        }
        try await AlertsClient(estate.context()).silence(what, for: seconds, because: why)
    }
}

struct AlertsUnsilenceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unsilence",
        abstract: "End a silence now.",
        discussion: """
            EXAMPLES
              trivet alerts unsilence merlin
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "What was silenced, or the silence's ID.") var what: String

    func run() async throws {
        try await AlertsClient(estate.context()).unsilence(what)
    }
}

struct AlertsTestCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "test",
        abstract: "Send a real message to everybody who is told of alerts.",
        discussion: """
            Telegram is asked from here too whether it takes messages for the chat. Ends with code 2 when the estate file names nobody
            to tell, or a chat that has another number now.

            EXAMPLES
              trivet alerts test
            """
    )

    @OptionGroup var estate: EstateOption

    func run() async throws {
        try await AlertsClient(estate.context()).sendTest()
    }
}
