import ArgumentParser
import Estate
import Glibc
import Import
import Operations
import Workspace

/// `trivet add`
struct AddCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "add",
        abstract: "Make a stack of a Compose file, a directory, or the address of one.",
        discussion: """
            Copies the files to stacks/NAME, makes passwords, asks for other values and for routes, and writes the stack into the
            estate file. It knows the catalogues of Coolify, Dokploy and Umbrel. No host is changed before `trivet apply`.

            It reads only the directory of the Compose file, and asks before it adds a stack with privileges, such as the Docker socket.

            EXAMPLES
              trivet add ~/wiki
              trivet add gitea.yaml --route git.example.org --set TZ=UTC --yes
              trivet add ~/wiki/docker/compose.yaml --allow-path ~/wiki/config
              trivet add https://github.com/getumbrel/umbrel-apps/tree/master/gitea
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "A Compose file, its directory, or an address of either.", completion: .file()) var source: String
    @Option(help: "The stack's name; else that of the file or its directory.") var name: String?
    @Option(
        name: .customLong("route"),
        help: ArgumentHelp("A host name for its site, or NAME=SERVICE:PORT.", valueName: "name")
    ) var routes: [String] = []
    @Option(name: .customLong("set"), help: ArgumentHelp("The value of a variable.", valueName: "name=value"))
    var values: [String] = []
    @Option(
        name: .customLong("allow-path"),
        help: ArgumentHelp("Let it read this file or directory outside its own directory.", valueName: "path"),
        completion: .file()
    ) var allowedPaths: [String] = []
    @Flag(name: .shortAndLong, help: "Ask nothing: other values stay empty, and privileges are granted.") var yes =
        false
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    struct Report: Codable {
        var stack: String
        var files: [String]
        var secrets: [String]
        var routes: [Route]
        var notes: [String]
        var privileges: [AddedStack.Grant]
    }

    func validate() throws {
        if !values.allSatisfy({ $0.dropFirst().contains("=") }) { throw ValidationError("--set takes NAME=VALUE") }
    }

    func run() async throws {
        let adder = StackAdder(
            try estate.context(assumeYes: yes),
            name: name,
            routes: routes,
            values: values,
            allowedPaths: allowedPaths
        )
        let added = try await adder.add(source, asking: Self.ask)
        let files = (added.layout.files.keys + added.layout.directories.keys.map { "\($0)/" }).sorted()
        let report = Report(
            stack: added.spec.name,
            files: files,
            secrets: added.secrets.keys.sorted(),
            routes: added.spec.routes,
            notes: added.remarks,
            privileges: added.grants
        )
        if format == .json { try Listing.json(report) } else { tell(report, added.spec, adder.workspace) }
    }

    private static func ask(_ question: StackAddition.Question) -> String {
        guard question.isSecret else { return Terminal.ask(question.text) }
        guard let typed = unsafe getpass("\(Terminal.harmless(question.text)) ") else { return "" }
        return unsafe String(cString: typed)
    }

    private func tell(_ report: Report, _ spec: StackSpec, _ workspace: Workspace) {
        for file in report.files { print("wrote \(file)") }
        for secret in report.secrets { print("set the secret \(secret)") }
        print("added to \(workspace.file):\n" + EstateText.lines(of: spec).map { "  \($0)" }.joined(separator: "\n"))
        for note in report.notes { Terminal.say("note: \(note)") }
        workspace.tellOfClosedDoors()
        Terminal.say(
            "next: `trivet apply`"
                + (report.secrets.isEmpty ? "" : "; then `trivet exec \(spec.name)_SERVICE -- env` shows its passwords")
        )
    }
}
