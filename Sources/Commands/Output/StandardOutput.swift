import Glibc
import Planning

/// Takes the place of Swift's own in all commands. That one never tells that a disk is full: an empty recovery sheet would pass
/// for a printed one.
func print(_ items: Any..., separator: String = " ", terminator: String = "\n") {
    let text = items.map { "\($0)" }.joined(separator: separator) + terminator
    StandardOutput.write(StandardOutput.isTerminal ? Terminal.harmless(text) : text)
}

enum StandardOutput {
    static let isTerminal = isatty(STDOUT_FILENO) == 1

    struct Size {
        var rows: Int
        var columns: Int
    }

    /// Of the terminal, or of a usual one.
    static var size: Size {
        var size = winsize()
        guard unsafe ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0, size.ws_row > 1, size.ws_col > 0 else {
            return Size(rows: 24, columns: 80)
        }
        return Size(rows: Int(size.ws_row), columns: Int(size.ws_col))
    }

    /// Ends the process when not all of the text arrives: what is left of it must not pass for the whole.
    static func write(_ text: String) {
        let code = Terminal.write(text, to: STDOUT_FILENO)
        if code != 0 { exit(ExitCode.report(failure(code)) ?? ExitCode.failed.rawValue) }
    }

    /// - Parameter code: the system's number for why a write failed.
    static func failure(_ code: Int32) -> any Error {
        // As BrokenPipes ends it, where that is no pipe but a socket.
        guard code != EPIPE else { return EndedWith(status: 128 + SIGPIPE) }
        let next = code == ENOSPC ? "free space there (`df -h`), then run the same command again" : nil
        return Failure(.failed, "writing the output failed", words: unsafe String(cString: strerror(code)), next: next)
    }
}
