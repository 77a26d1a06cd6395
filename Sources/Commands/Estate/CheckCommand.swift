import ArgumentParser
import Estate
import Planning
import Trust
import Workspace

/// Implements `trivet check`, which validates the configuration without contacting any host.
struct CheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Validate the estate file and its Compose files without changing anything.",
        discussion: """
            Each error shows its file, line and column, and suggests a fix. The exit code is 2 if there are errors.

            Warnings point out settings that may not work as you intend. Notes describe harmless conversions from
            Compose to Swarm, and are shown only with --notes. JSON output always includes both.

            EXAMPLES
              trivet check
              trivet check --notes
              trivet check --format json
              trivet check --show site
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    @Option(
        help: ArgumentHelp(
            "Print the file that Docker receives for this stack, with secrets redacted.",
            valueName: "stack"
        ),
        completion: .estate(.stacks)
    )
    var show: String?

    @Flag(help: "Also show notes about harmless conversions from Compose to Swarm.") var notes = false

    /// A warning or note in the JSON output. It has the same keys as an error, plus `level`.
    struct ReportedNote: Codable {
        var level: Note.Level
        var file: String
        var line: Int?
        var column: Int?
        var path: String
        var problem: String
        var remedy = ""

        init(_ note: Note) {
            level = note.level
            file = note.file
            line = note.line
            column = note.column
            path = note.path
            problem = note.text
        }
    }

    struct Report: Codable {
        var faults: [Fault]
        var notes: [ReportedNote]
    }

    /// Returns the warnings, followed by either the notes or one line that counts them.
    static func messages(for result: CheckResult, showingNotes: Bool) -> [String] {
        var lines = result.notes.filter { $0.level == .warning }.map { "warning: \($0)" }
        for warning in result.stacks.flatMap(\.outsideWarnings) { lines.append("warning: \(warning.visible)") }
        let harmless = result.notes.filter { $0.level == .note }
        if showingNotes {
            lines += harmless.map { "note: \($0)" }
        } else if harmless.count == 1 {
            lines.append("1 note about a harmless conversion is hidden. Run `trivet check --notes` to see it.")
        } else if harmless.count > 1 {
            lines.append(
                "\(harmless.count) notes about harmless conversions are hidden. Run `trivet check --notes` to see them."
            )
        }
        return lines
    }

    func run() async throws {
        let workspace = try estate.workspace()
        let secrets = try await workspace.store.load()
        var result = try workspace.check(secrets: secrets)
        if let fault = Authority.fault(in: workspace.directory, secrets: secrets) { result.faults.append(fault) }
        if let show, result.faults.isEmpty {
            guard let stack = result.stacks.first(where: { $0.name == show }) else {
                throw Failure.unknown("the estate has no stack", [show], among: result.stacks.map(\.name))
            }
            return print(String(stack.text.shown.dropLast()))
        }
        switch format {
        case .json:
            try Listing.json(Report(faults: result.faults, notes: result.notes.map { ReportedNote($0) }))
            if !result.faults.isEmpty { throw SilentExit(status: ExitCode.usage.rawValue) }
        case .text:
            for line in Self.messages(for: result, showingNotes: notes) { Terminal.say(line) }
            guard result.faults.isEmpty else { throw InvalidEstate(faults: result.faults) }
            guard let estate = result.estate else { return }
            let services = result.stacks.flatMap(\.services).count
            print(
                "\(estate.name): \(estate.hosts.count) host(s), \(result.stacks.count) stack(s), \(services) service(s): no errors"
            )
        }
    }
}
