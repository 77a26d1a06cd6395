import Glibc

/// Handles SIGPIPE. The process exits silently only if standard output was closed, as in `trivet logs … | head`. For
/// any other pipe, such as a closed SSH connection, the write fails and the error is reported.
enum BrokenPipes {
    static func watch() {
        signal(SIGPIPE) { _ in
            // Shells report death by a signal as 128 plus the signal's number.
            if BrokenPipes.isReaderClosed(STDOUT_FILENO) { _exit(128 + SIGPIPE) }
        }
    }

    /// Whether the other end of a pipe is closed. Safe in a signal handler.
    static func isReaderClosed(_ descriptor: Int32) -> Bool {
        var look = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        return unsafe poll(&look, 1, 0) == 1 && look.revents & Int16(POLLERR) != 0
    }
}
