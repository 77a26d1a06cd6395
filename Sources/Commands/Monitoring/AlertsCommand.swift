import AgentAPI
import ArgumentParser
import Engines
import Escaping
import Estate
import FoundationEssentials
import Operations
import Planning
import Systems

struct AlertsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "alerts",
        abstract: "List, silence and test alerts.",
        discussion: """
            EXAMPLES
              trivet alerts                                                list the firing alerts
              trivet alerts test                                           send a test message to all receivers
              trivet alerts silence merlin --for 2h --reason "new disk"   silence a host, alert or watch
              trivet alerts chat                                           find the ID of a Telegram chat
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
        abstract: "List firing alerts, watches and silences.",
        discussion: """
            Exits with code 1 while a critical alert is firing. Use `trivet events` to see past alerts.

            EXAMPLES
              trivet alerts
              trivet alerts list --format json
            """,
        aliases: ["ls"]
    )

    @OptionGroup var estate: EstateOption
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let client = EstateClient(try estate.context())
        let report = try await client.get(MonitoringAPI.alerts)
        try Listing.print(report, as: format, text: AlertsText.render(report, now: Date()))
        if report.alerts.contains(where: { $0.severity == "critical" && $0.quiet == nil }) {
            throw SilentExit(status: ExitCode.failed.rawValue)
        }
    }
}

/// Formats the text output of `trivet alerts`.
enum AlertsText {
    static func render(_ report: AlertsReport, now: Date) -> String {
        var lines = report.alerts.isEmpty ? [Paint.green("no alerts are firing")] : []
        for alert in report.alerts {
            let sign =
                alert.quiet != nil ? Paint.dim("·") : alert.severity == "critical" ? Paint.red("✗") : Paint.yellow("!")
            let since = Age.text(max(0, Int(now.timeIntervalSince(alert.since))))
            // The summaries of the operator's rules already start with the name.
            let summary = alert.summary.trimmingBytePrefix("\(alert.name): ")
            let quiet = alert.quiet.map { "; \($0)" } ?? ""
            let text = Terminal.visible("\(alert.name): \(summary) (fired \(since) ago\(quiet))")
            lines.append("\(sign) \(text)")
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
            lines += ["", Listing.table([["WATCH", "STATE", "HEARTBEAT URL"]] + rows)]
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
        abstract: "Silence notifications for a host, alert or watch.",
        discussion: """
            Every silence expires. Trivet silences a host automatically while it is drained or rebooted.

            EXAMPLES
              trivet alerts silence merlin --for 2h --reason "new disk"
              trivet alerts silence DiskFills --for 3d --reason "the new disks are ordered"
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "A host, an alert's name or a watch's name.", completion: .estate(.hosts)) var what: String
    @Option(name: .customLong("for"), help: ArgumentHelp("Set the duration, such as 2h or 3d.", valueName: "time"))
    var length: String
    @Option(
        name: [.customLong("reason"), .customLong("because")],
        help: ArgumentHelp("Give a reason, which other operators can see.", valueName: "text")
    ) var why: String

    func run() async throws {
        guard let seconds = Periods.seconds(length), seconds >= 60 else {
            throw Failure(
                .invalid,
                "`\(length)` is not a valid duration of at least one minute",
                next: "use a form such as `--for 2h`"
            )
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
    @Argument(help: "The silenced host, alert or watch, or the silence's ID.") var what: String

    func run() async throws {
        try await AlertsClient(estate.context()).unsilence(what)
    }
}

struct AlertsTestCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "test",
        abstract: "Send a test notification to all alert receivers.",
        discussion: """
            For Telegram, this machine also checks that the chat accepts messages. Exits with code 2 if the estate file
            has no receiver, or if a chat's ID has changed.

            EXAMPLES
              trivet alerts test
            """
    )

    @OptionGroup var estate: EstateOption

    func run() async throws {
        try await AlertsClient(estate.context()).sendTest()
    }
}
