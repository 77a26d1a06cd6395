package import Planning

/// Builds the `docker exec` command that runs a program in a container.
package struct ContainerProgram: Sendable {
    package var container: String
    /// The program and its arguments. An empty list starts bash, or sh if the container has no bash.
    var words: [String]
    var user: String?
    var directory: String?
    /// The environment variables, as `NAME=value`.
    var variables: [String] = []

    package init(
        container: String,
        words: [String],
        user: String? = nil,
        directory: String? = nil,
        variables: [String] = []
    ) {
        self.container = container
        self.words = words
        self.user = user
        self.directory = directory
        self.variables = variables
    }

    /// Completes each `--env NAME` with its value on the operator's machine. Docker would use the remote host's value.
    package static func variables(_ asked: [String], _ environment: [String: String]) throws -> [String] {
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

    package func command(isInteractive: Bool) -> Command {
        var flags = [isInteractive ? "-it" : "-i"]
        if let user { flags += ["--user", user] }
        if let directory { flags += ["--workdir", directory] }
        flags += variables.flatMap { ["--env", $0] }
        let program = words.isEmpty ? ["sh", "-c", "exec \"$(command -v bash || echo sh)\""] : words
        let arguments = ["exec"] + flags + [container] + program
        return isInteractive ? Command("docker", arguments) : Self.sorting("docker", arguments)
    }

    /// Wraps `docker exec`, which prints start errors to standard output and always exits with 126. The wrapper moves
    /// them to standard error, and exits with 127 if the program is missing.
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
