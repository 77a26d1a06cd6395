import ArgumentParser
import Lab

struct LabShellCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "shell",
        abstract: "Open a root shell on a lab host, or run one command there.",
        discussion: """
            This works without the host's network or SSH server. Trivet exits with the program's exit code.

            EXAMPLES
              trivet lab shell kestrel
              trivet lab shell kestrel -- journalctl -u docker -n 20
            """
    )

    @OptionGroup var options: LabOptions
    @Argument(help: "The host.")
    var host: String
    @Argument(parsing: .postTerminator, help: "A command and its arguments, after `--`.")
    var command: [String] = []

    func run() async throws {
        try Tools.check("shell")
        let lab = try options.lab()
        for host in try lab.hosts(named: [host]) { try await LabShell.enter(host, of: lab, command) }
    }
}
