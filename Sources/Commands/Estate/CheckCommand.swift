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

            EXAMPLES
              trivet check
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

    struct Report: Codable {
        var faults: [Fault]
        var notes: [Fault]
    }

    func run() async throws {
        let workspace = try estate.workspace()
        let secrets = try await workspace.store.load()
        var result = try workspace.check(secrets: secrets)
        if let fault = Authority.fault(in: workspace.directory, secrets: secrets) { result.faults.append(fault) }
        let notes = result.notes.map {
            Fault(file: $0.file, line: $0.line, column: $0.column, path: $0.path, problem: $0.text, remedy: "")
        }
        if let show, result.faults.isEmpty {
            guard let stack = result.stacks.first(where: { $0.name == show }) else {
                throw Failure.unknown("the estate has no stack", [show], among: result.stacks.map(\.name))
            }
            return print(String(stack.text.shown.dropLast()))
        }
        switch format {
        case .json:
            try Listing.json(Report(faults: result.faults, notes: notes))
            if !result.faults.isEmpty { throw EndedWith(status: ExitCode.usage.rawValue) }
        case .text:
            for note in result.notes { Terminal.say("note: \(note)") }
            for warning in result.stacks.flatMap(\.outsideWarnings) { Terminal.say("note: \(warning.visible)") }
            guard result.faults.isEmpty else { throw InvalidEstate(faults: result.faults) }
            guard let estate = result.estate else { return }
            let services = result.stacks.flatMap(\.services).count
            print(
                "\(estate.name): \(estate.hosts.count) host(s), \(result.stacks.count) stack(s), \(services) service(s): no errors"
            )
        }
    }
}
