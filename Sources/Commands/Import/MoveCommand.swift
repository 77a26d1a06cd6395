import ArgumentParser
import Migration
import Operations

struct MoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "move",
        abstract: "Migrate an adopted application from its old server, or back to it.",
        discussion: """
            The command copies the data while the application runs. It then rehearses: it starts the application on a
            throwaway copy, and compares its pages with the old server's. Each difference, and each decision from
            `trivet adopt`, stops the move until you accept it by name.

            After a confirmation, the command stops the application, copies and verifies the remaining changes, and
            starts it in the estate. Finally it makes the old web server forward requests. If an earlier step fails,
            the move is undone. The cut-over continues if you interrupt the command.

            If the destination has data that did not come from this move, the command refuses to copy, even with --yes.
            Once you accept the replacement by name, it saves that data first.

            Until --finish, a write to the old copy is a problem in `trivet status`. Repeat the command to list the changes.

            Moving is experimental. See docs/guides/migrate-server.md. To send a service to another host of the estate,
            use `trivet service move` instead.

            EXAMPLES
              trivet move forum --rehearse
              trivet move forum --accept cron-3fa2
              trivet move forum --back
              trivet move --finish --from root@old.example
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The stack that `trivet adopt` made.", completion: .estate(.stacks)) var app: String?
    @Option(help: ArgumentHelp("Connect to this old server. Defaults to the stack's `from`.", valueName: "login"))
    var from: String?
    @Flag(help: "Move back to the old server, with all data written since the move.") var back = false
    @Flag(name: [.customLong("copy-only"), .long], help: "Copy the data and show the timings, but do not cut over.")
    var warm = false
    @Flag(help: "Copy the data and compare the pages, but do not cut over.") var rehearse = false
    @Option(help: ArgumentHelp("Accept this decision or difference. Repeat it for several.", valueName: "name"))
    var accept: [String] = []
    @Flag(help: "Stop all forwarding, clean up the old server, and list what remains.") var finish = false
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
    @Option(help: ArgumentHelp("Wait at most this long for the moved application to respond.", valueName: "seconds"))
    var timeout = 120
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func validate() throws {
        guard finish ? app == nil && from != nil : app != nil else {
            throw ValidationError("name a stack, or use --finish --from LOGIN")
        }
        if rehearse, warm || back || finish {
            throw ValidationError("--rehearse cannot be combined with --copy-only, --back or --finish")
        }
    }

    func run() async throws {
        let move = ApplicationMove(try estate.context(assumeYes: yes), from: from, back: back, timeout: timeout)
        guard let app else {
            let leftovers = try await move.endLink(accepting: accept)
            if format == .json { try Listing.json(["leftovers": leftovers]) }
            return
        }
        var report = MoveReport(app: app, accepted: accept)
        do {
            try await move.move(until: warm ? .copy : rehearse ? .rehearsal : .cutOver, report: &report)
        } catch {
            try show(report)
            throw error
        }
        try show(report)
    }

    private func show(_ report: MoveReport) throws {
        if format == .json { return try Listing.json(report) }
        if let image = report.image { print("image: \(image)") }
    }
}
