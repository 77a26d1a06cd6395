import EngineTypes
import ArgumentParser
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// `trivet exec`
struct ExecCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "exec",
        abstract: "Run a program in a container, wherever it runs.",
        discussion: """
            Of a service with several replicas the first running one is taken.
            Ends with the program's own exit code, and with 127 when the container
            does not have the program.

            EXAMPLES
              trivet exec site_web -- ls /var/www
              trivet exec site_web.2
              trivet exec site_web --user root --env DEBUG=1 -- env
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "A service such as site_web, or a container's name or id.", completion: .estate(.services))
    var name: String
    @Argument(parsing: .postTerminator, help: "The program and its arguments; bash, or sh, when none is given.")
    var command: [String] = []
    @Option(
        name: [.customShort("u"), .long],
        help: ArgumentHelp("As this user of the container: a name or number, with :GROUP if wanted.")
    )
    var user: String?
    @Option(name: [.customShort("w"), .long], help: ArgumentHelp("In this directory.", valueName: "path"))
    var workdir: String?
    @Option(
        name: [.customShort("e"), .long],
        help: ArgumentHelp("Set a variable, or hand on this machine's; may be repeated.", valueName: "name=value")
    )
    var env: [String] = []

    func run() async throws {
        let workspace = try estate.workspace()
        let variables = try ContainerProgram.variables(env, ProcessInfo.processInfo.environment)
        let container = try await EstateView(workspace: workspace).ask { [name] found, _ in
            try found.container(toRunIn: name)
        }
        guard let host = try workspace.draft().host(named: container.host) else {
            throw Failure(.failed, "its host is not in the estate file", host: container.host)
        }
        let program = ContainerProgram(
            container: container.id,
            words: command,
            user: user,
            directory: workdir,
            variables: variables
        )
        let isInteractive = Terminal.isInteractive
        let script = program.command(isInteractive: isInteractive).description
        try Successor.become(workspace.connector.command(for: host, script: "exec \(script)", terminal: isInteractive))
    }
}

extension Inventory {
    /// The first running container of a name.
    func container(toRunIn name: String) throws -> ContainerStatus {
        try check([name])
        if hosts.contains(name), services(named: name).isEmpty {
            throw Failure(.invalid, "\(name) is a host, not a container", next: "trivet host shell \(name)")
        }
        let running = containers.filter { $0.state == .running && $0.matches(name) }
        guard let container = running.min(by: { $0.name < $1.name }) else {
            throw Failure(
                .invalid,
                "no running container is called \(name)",
                words: troubles(of: [name]).compactMap(\.trouble).joined(separator: "\n"),
                next: "trivet ps \(name) --all"
            )
        }
        return container
    }
}

/// A program that runs in a container, as Docker's command line on the container's host takes it.
struct ContainerProgram {
    var container: String
    /// bash, or sh, when there are none.
    var words: [String]
    var user: String?
    var directory: String?
    /// `NAME=value`
    var variables: [String] = []

    /// Docker's own would hand on those of the host.
    static func variables(_ asked: [String], _ environment: [String: String]) throws -> [String] {
        let missing = asked.filter { !$0.contains("=") && environment[$0] == nil }
        guard missing.isEmpty, !asked.contains(where: { $0.hasPrefix("=") || $0.isEmpty }) else {
            throw Failure(
                .invalid,
                missing.isEmpty
                    ? "--env takes NAME=VALUE" : "this machine has no variable \(missing.joined(separator: ", "))",
                next: "--env NAME=VALUE"
            )
        }
        return asked.map { $0.contains("=") ? $0 : "\($0)=\(environment[$0] ?? "")" }
    }

    func command(isInteractive: Bool) -> Command {
        var flags = [isInteractive ? "-it" : "-i"]
        if let user { flags += ["--user", user] }
        if let directory { flags += ["--workdir", directory] }
        flags += variables.flatMap { ["--env", $0] }
        let program = words.isEmpty ? ["sh", "-c", "exec \"$(command -v bash || echo sh)\""] : words
        let arguments = ["exec"] + flags + [container] + program
        return isInteractive ? Command("docker", arguments) : Self.sorting("docker", arguments)
    }

    /// Docker writes that it cannot start a program to where the program's output goes, and ends with 126 whatever the reason.
    static func sorting(_ program: String, _ arguments: [String]) -> Command {
        let script = #"""
            open(my $from, "-|", @ARGV) or exit 126;
            my ($to, $bytes, $code);
            while (sysread($from, $bytes, 65536)) {
              if (!$to) {
                my $failed = $bytes =~ /^OCI runtime exec failed: /;
                $to = $failed ? \*STDERR : \*STDOUT;
                $code = 127 if $failed && $bytes =~ /not found|no such file/;
              }
              for (my $at = 0; $at < length $bytes;) { $at += syswrite($to, $bytes, length($bytes) - $at, $at) || exit 1 }
            }
            close $from;
            exit($code || ($? & 127 ? 128 + ($? & 127) : $? >> 8));
            """#
        return Command("perl", ["-e", script, program] + arguments)
    }
}
