import Escaping

/// A program to run and its arguments, never a shell string.
package struct Command: Sendable, Equatable, Codable {
    /// A name looked up in PATH, or an absolute path.
    package var executable: String
    package var arguments: [String]
    package var input: String?
    /// Variables to add to the inherited environment.
    package var environment: [String: String]
    /// The number of seconds after which the program is killed.
    package var timeout: Double
    /// Whether the timeout restarts as long as the program makes progress. ``whileProgressing`` sets it.
    package var extendsOnProgress: Bool?
    /// The function of a ``ShellFile`` that the command calls.
    package var function: String?

    package init(
        _ executable: String,
        _ arguments: [String] = [],
        input: String? = nil,
        environment: [String: String] = [:],
        timeout: Double = 60
    ) {
        self.executable = executable
        self.arguments = arguments
        self.input = input
        self.environment = environment
        self.timeout = timeout
    }

    /// A copy of the command that is killed only after a whole `timeout` without progress. Use it for work that grows
    /// with the data.
    ///
    /// Progress is the CPU time and the I/O of the program and its descendants. Work that a daemon does for it, such as
    /// Docker or MariaDB, is not seen. A loop that polls looks like progress, and needs a limit of its own.
    package var whileProgressing: Command {
        var command = self
        command.extendsOnProgress = true
        return command
    }
}

extension Command: CustomStringConvertible {
    /// The shell-quoted command line, without the command's standard input.
    package var description: String {
        ([executable] + arguments).map(Quote.shell).joined(separator: " ")
    }
}

extension Command {
    private static let longestQuotedArgument = 200

    /// Names the command in a message. A script is never quoted, but named by the function that it calls.
    package var title: String {
        if let function { return "the step `\(function.replacingBytes("_", with: " "))`" }
        let isScript = { (argument: String) in
            argument.containsByte(of: "\n") || argument.utf8.count > Self.longestQuotedArgument
        }
        let words: [String] = arguments.map { isScript($0) ? "…" : Quote.shell($0) }
        return "`\(([Quote.shell(executable)] + words).joined(separator: " "))`"
    }
}

/// The exit status and output of a command.
package struct CommandResult: Sendable, Equatable, Codable {
    /// The exit status; 128 + n after signal n.
    package var status: Int32
    package var output: String
    package var errors: String

    package init(status: Int32, output: String = "", errors: String = "") {
        self.status = status
        self.output = output
        self.errors = errors
    }

    package var succeeded: Bool { status == 0 }
    package var lines: [String] { output.split(whereSeparator: \.isNewline).map(String.init) }
}
