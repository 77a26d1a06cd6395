import ArgumentParser
import Console
import Estate
import FoundationEssentials
import Glibc
import Hosts
import Planning
import Systems
import Trust

/// `trivet backup sheet`
struct BackupSheetCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sheet",
        abstract: "Print the page that brings the estate back when every server and every laptop is gone.",
        discussion: """
            It holds your key: who has the page can read and change everything. Print two, and keep one in another building.
            With --html it is a page for a browser, on which a camera can read the line where qrencode is installed. --check asks for the line as it stands on the paper, and reads the estate with it as on the worst day; restic must be
            installed here.

            EXAMPLES
              trivet backup sheet | lp
              umask 077; trivet backup sheet --html > sheet.html     print it, then remove it
              trivet backup sheet --check
            """
    )

    @OptionGroup var estate: EstateOption
    @Flag(help: "Try the line of a printed sheet.") var check = false
    @Flag(help: "Print it as a page for a browser.") var html = false

    func run() async throws {
        let view = try BackupView(estate)
        let known = try view.workspace.estate()
        guard let spec = known.backup else {
            throw Failure(.invalid, "the estate has no backups", next: "write `backup:` in the estate file")
        }
        guard !check else {
            let line = try await RecoveryLine(Self.ask())
            let estate = try await RecoverySource(spec, view.workspace).estate(line)
            return Terminal.say(
                "The line opens the backups at \(spec.target): \(estate.files.count) files of the estate, "
                    + (estate.isSealed
                        ? "as they were applied."
                        : "without the seal that `trivet apply` makes for this line: a host could have changed them.")
            )
        }
        let line = try await RecoveryLine()
        try await view.admit(line)
        if view.workspace.store.isShared, try await EstateSeal.share(line, in: view.workspace.store) {
            Terminal.say(
                "Run `trivet apply`, and keep secrets.yaml.age in your version control: it knows this sheet now."
            )
        }
        let logins = try await BackupInitCommand.logins(view.workspace, known)
        if let refusal = try await BackupInitCommand.authorise(logins, spec.target, view.workspace, yes: false) {
            Terminal.say("`authorized_keys` there could not be looked at: \(refusal)")
            Terminal.say("It must hold this line, or the sheet opens nothing: \(logins.last ?? "")")
        }
        let text = try await Self.text(known, spec, line, view.workspace)
        print(html ? await Self.page(text, line).text : text)
    }

    static func page(_ text: String, _ line: RecoveryLine) async -> HTML {
        // By its input: others see what a program is called with.
        let code = Command("qrencode", ["--type=SVG", "--output=-"], input: line.line.reveal())
        let drawn = try? await Shell.check(code).output
        let start = drawn?.firstRange(of: "<svg")?.lowerBound
        let picture = start.flatMap { drawn?[$0...] }.map { HTML(stringLiteral: String($0)) }
        return """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <title>Recovery sheet</title>
            <style>body { margin: 1.5cm } pre { font: 10pt/1.45 monospace; white-space: pre-wrap } svg { width: 5cm; height: 5cm }</style>
            <pre>\(text)</pre>
            \(picture)
            </html>
            """
    }

    /// Without an echo, where somebody types it.
    static func ask(_ question: String = "The line of the recovery sheet: ") throws -> String {
        guard Terminal.isInteractive else { return readLine() ?? "" }
        guard let typed = unsafe getpass(question) else {
            throw Failure(.declined, "nothing was done")
        }
        return unsafe String(cString: typed)
    }

    private static func text(_ estate: Estate, _ spec: BackupSpec, _ line: RecoveryLine, _ workspace: Workspace)
        async throws
        -> String
    {
        var more = ""
        if let server = spec.target.server {
            let pins = KnownHosts(directory: workspace.directory)
            let prints = try await pins.pinned(
                beside: try await pins.scanBackupServer(Host(name: "", ssh: server, address: ""))
            )
            more = "The machine there shows one of these keys:\n\n" + prints.map { "    \($0)\n" }.joined() + "\n"
        } else if let login = try await RecoverySource(spec, workspace).login {
            more = "Then it asks for a password:\n\n    \(login.password.reveal())\n\n"
        }
        return """
            RECOVERY SHEET OF \(estate.name.uppercased()), \(Date().ISO8601Format().prefix(10))

            When every server and every computer of yours is gone, this page brings the estate back.
            On any Debian machine with Trivet:

                trivet recover \(spec.target)\(spec.user.map { " --user \($0)" } ?? "")

            It asks for this line:

                \(line.line.reveal())

            \(more)Who has this page can read and change everything. Keep it as you keep a passport, and a second one
            in another building. `trivet backup sheet --check` tries it.
            """
    }
}
