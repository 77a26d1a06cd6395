import FoundationEssentials
import Glibc
import Planning

/// Shadows `Swift.print`, which ignores write errors. Otherwise a full disk could leave an empty recovery sheet while
/// the command reports success.
func print(_ items: Any..., separator: String = " ", terminator: String = "\n") {
    let text = items.map { "\($0)" }.joined(separator: separator) + terminator
    StandardOutput.write(StandardOutput.isTerminal ? Terminal.sanitized(text) : text)
}

enum StandardOutput {
    static let isTerminal = isatty(STDOUT_FILENO) == 1

    /// Whether standard error goes to the same file or pipe.
    static var takesErrors: Bool {
        let places = ["1", "2"].map {
            try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/\($0)")
        }
        return places[0] == places[1]
    }

    struct Size {
        var rows: Int
        var columns: Int
    }

    /// The terminal's size, or 80 by 24 if standard output is not a terminal.
    static var size: Size { terminalSize(of: STDOUT_FILENO) }

    static func terminalSize(of descriptor: Int32) -> Size {
        var size = winsize()
        guard unsafe ioctl(descriptor, UInt(TIOCGWINSZ), &size) == 0, size.ws_row > 1, size.ws_col > 0 else {
            return Size(rows: 24, columns: 80)
        }
        return Size(rows: Int(size.ws_row), columns: Int(size.ws_col))
    }

    /// Writes text, and exits if that fails, so that truncated output is not mistaken for complete output.
    static func write(_ text: String) {
        let code = Terminal.write(text, to: STDOUT_FILENO)
        if code != 0 { exit(ExitCode.report(failure(code)) ?? ExitCode.failed.rawValue) }
    }

    /// - Parameter code: the `errno` of the failed write.
    static func failure(_ code: Int32) -> any Error {
        // A closed socket ends the process with the same status that `BrokenPipes` uses for a closed pipe.
        guard code != EPIPE else { return SilentExit(status: 128 + SIGPIPE) }
        let next = code == ENOSPC ? "free up disk space (`df -h`), then run the same command again" : nil
        return Failure(.failed, "writing the output failed", words: unsafe String(cString: strerror(code)), next: next)
    }
}
