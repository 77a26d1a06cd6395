import Glibc
package import Planning

/// Replaces this process with another program, which inherits the terminal and input and sets the exit code.
package enum ProcessReplacement {
    /// Executes the command in place of this process. Throws if `execvp` fails.
    package static func become(_ command: Command) throws -> Never {
        let command = writesFile ? reportingWriteErrors(command) : command
        resetSignals()
        let words = [command.executable] + command.arguments
        var arguments = unsafe words.map { unsafe strdup($0) } + [nil]
        unsafe execvp(command.executable, &arguments)
        throw HostFile.systemFailure("running \(command.executable)")
    }

    /// A new program would inherit blocked and ignored signals.
    static func resetSignals() {
        for name in [SIGINT, SIGTERM, SIGPIPE, SIGHUP, SIGQUIT] { signal(name, SIG_DFL) }
        var none = sigset_t()
        unsafe sigemptyset(&none)
        unsafe pthread_sigmask(SIG_SETMASK, &none, nil)
    }

    /// Pipes a command's output through `cat` to detect write errors. `ssh` exits with 0 even if the disk is full.
    package static func reportingWriteErrors(_ command: Command) -> Command {
        let script = """
            set -o pipefail
            "$@" | { cat || { echo 'trivet: writing the output failed, so it is incomplete' >&2; exit 1; }; }
            """
        return Command("bash", ["-c", script, "trivet", command.executable] + command.arguments)
    }

    /// Whether standard output can run out of space, which a pipe, a socket or a terminal cannot.
    static var writesFile: Bool {
        var status = stat()
        guard unsafe fstat(STDOUT_FILENO, &status) == 0, isatty(STDOUT_FILENO) == 0 else { return false }
        return ![S_IFIFO, S_IFSOCK].contains(status.st_mode & S_IFMT)
    }
}
