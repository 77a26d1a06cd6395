import ArgumentParser
import Estate
import Glibc
import Import
import Migration
import Operations
import Workspace

struct AddCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "add",
        abstract: "Add a stack from a Compose file, a directory or a URL.",
        discussion: """
            The command generates passwords, prompts for routes and other values, and adds the stack to the estate file.
            The stack refers to a Git checkout or to source code that it builds. Other files are copied to stacks/NAME.
            It understands the templates of Coolify, Dokploy and Umbrel. No host changes until you run `trivet apply`.

            A route leads to the service that serves the pages, and its name goes into variables such as BASE_URL. If
            that service is unclear, the command asks or lists the candidates. A proxy that only adds HTTPS is left out.

            Labels for Traefik and Caddy become routes, with their paths and options. A route whose middleware Trivet
            cannot translate admits nobody until you list people in its `login`.

            It reads only the directory of the Compose file, and asks before it adds a stack with privileges, such as
            access to the Docker socket. A Compose file can have at most \(Limit.yamlBytes.amount), and a file that it
            names at most \(Limit.fileBytes.amount).

            EXAMPLES
              trivet add ~/wiki
              trivet add ~/blog --estate-database --passwords replace
              trivet add gitea.yaml --route git.example.org --set TZ=UTC --yes
              trivet add ~/social --route social.example.org=web:3000
              trivet add ~/blog --route example.org/blog --login admin
              trivet add ~/wiki/docker/compose.yaml --allow-path ~/wiki/config
              trivet add https://github.com/getumbrel/umbrel-apps/tree/master/gitea
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "A Compose file, its directory, or the URL of either.", completion: .file()) var source: String
    @Option(help: "Name the stack. Defaults to the name of the file or its directory.") var name: String?
    @Option(
        name: .customLong("route"),
        help: ArgumentHelp(
            "Route this host name or NAME/PATH to the stack. Append =SERVICE:PORT to choose the target.",
            valueName: "name"
        )
    ) var routes: [String] = []
    @Option(help: ArgumentHelp("Let only this person or group open the routes. Can be repeated.", valueName: "name"))
    var login: [String] = []
    @Option(name: .customLong("set"), help: ArgumentHelp("Set a variable. Can be repeated.", valueName: "name=value"))
    var values: [String] = []
    @Option(
        name: .customLong("allow-path"),
        help: ArgumentHelp("Let the stack read this file or directory outside its own directory.", valueName: "path"),
        completion: .file()
    ) var allowedPaths: [String] = []
    @Option(help: "Keep or replace the passwords in the files. By default, they stay if data comes along.")
    var passwords: PasswordChoice?
    @Flag(help: "Use the estate's database instead of the stack's MariaDB, MySQL or PostgreSQL service.")
    var estateDatabase = false
    @Flag(name: .shortAndLong, help: "Skip all prompts. Unset variables stay empty, and privileges are granted.")
    var yes =
        false
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    enum PasswordChoice: String, CaseIterable, ExpressibleByArgument { case keep, replace }

    struct Report: Codable {
        var stack: String
        var files: [String]
        var secrets: [String]
        var routes: [Route]
        var notes: [String]
        var decisions: [String]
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
        let choices = AdditionChoices(
            keepsPasswords: passwords.map { $0 == .keep },
            usesEstateDatabase: estateDatabase,
            login: login
        )
        let added = try await adder.add(source, choices: choices, asking: Self.ask)
        let files = (added.layout.files.keys + added.layout.directories.keys.map { "\($0)/" }).sorted()
        let report = Report(
            stack: added.spec.name,
            files: files,
            secrets: added.secrets.keys.sorted(),
            routes: added.spec.routes,
            notes: added.remarks,
            decisions: added.decisions,
            privileges: added.grants
        )
        if format == .json { try Listing.json(report) } else { printReport(report, added.spec, adder.workspace) }
    }

    private static func ask(_ question: StackAddition.Question) -> String {
        guard question.isSecret else { return Terminal.ask(question.text) }
        guard let typed = unsafe getpass("\(Terminal.sanitized(question.text)) ") else { return "" }
        return unsafe String(cString: typed)
    }

    private func printReport(_ report: Report, _ spec: StackSpec, _ workspace: Workspace) {
        for file in report.files { print("wrote \(file)") }
        for secret in report.secrets { print("set the secret \(secret)") }
        print("added to \(workspace.file):\n" + EstateText.lines(of: spec).map { "  \($0)" }.joined(separator: "\n"))
        for note in report.notes { Terminal.say("note: \(note)") }
        workspace.report(workspace.ingressWarnings())
        if !report.decisions.isEmpty { Terminal.say("Left to decide:") }
        for decision in report.decisions { Terminal.say("  - \(decision)") }
        let reading = spec.routes.first.map {
            "; then `trivet exec \(spec.name)_\($0.service) -- env` shows its passwords"
        }
        let hasAdvice = report.notes.contains { $0.contains("-- printenv") }
        Terminal.say("next: `trivet apply`" + (report.secrets.isEmpty || hasAdvice ? "" : reading ?? ""))
    }
}
