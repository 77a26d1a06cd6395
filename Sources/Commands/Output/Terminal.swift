import Escaping
import Glibc
import Hosts
import Planning
import Synchronization

/// Prints messages and prompts on standard error, which keeps standard output free for data.
enum Terminal {
    static let isTerminal = isatty(2) == 1
    static let isInteractive = isatty(0) == 1 && isTerminal
    /// Whether a remote program gets a terminal. That would corrupt redirected output, such as a dump, by changing its
    /// line endings and mixing in standard error.
    static let isForwarded = isInteractive && StandardOutput.isTerminal

    private static let silence = Mutex(Silence(isTerminal: isTerminal))
    private static let start = ContinuousClock.now
    private static var now: Duration { start.duration(to: .now) }

    static func say(_ text: String) { write((isTerminal ? sanitized(text) : text) + "\n") }

    /// Writes text without escaping it, so a terminal interprets any control sequences.
    ///
    /// - Returns: 0, or the `errno` of the failed write.
    @discardableResult
    static func write(_ text: String, to descriptor: Int32 = STDERR_FILENO) -> Int32 {
        guard descriptor == STDERR_FILENO else { return writeDirectly(text, to: descriptor) }
        return silence.withLock { writeDirectly($0.end(at: now) + text) }
    }

    /// Runs `body`, and shows the passing time whenever it prints nothing for almost two seconds.
    static func whileBusy<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        if silence.withLock({ $0.depth }) == 0 { write("") }
        silence.withLock { $0.depth += 1 }
        let ticking = Task {
            while (try? await Task.sleep(for: .milliseconds(100))) != nil {
                silence.withLock { if let notice = $0.notice(at: now) { writeDirectly(notice) } }
            }
        }
        defer {
            ticking.cancel()
            silence.withLock { $0.depth -= 1 }
            write("")
        }
        return try await body()
    }

    /// Writes without taking a lock, as a signal handler must.
    @discardableResult
    static func writeDirectly(_ text: String, to descriptor: Int32 = STDERR_FILENO) -> Int32 {
        var bytes = Array(text.utf8)[...]
        while !bytes.isEmpty {
            let count = unsafe bytes.withUnsafeBytes { unsafe Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count > 0 {
                bytes = bytes.dropFirst(count)
            } else if errno == EAGAIN {
                // Another program that shares the terminal, such as ssh, has made it non-blocking.
                var room = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
                unsafe poll(&room, 1, -1)
            } else if errno != EINTR {
                return errno
            }
        }
        return 0
    }

    /// Escapes the control characters of untrusted text, including colours, if the output is a terminal.
    static func visible(_ text: String, isTerminal: Bool = StandardOutput.isTerminal) -> String {
        isTerminal ? text.visible : text
    }

    /// Prepares a line of an application's log. A terminal gets it without its colours, as the log search sees it.
    static func logText(_ text: String, isTerminal: Bool = StandardOutput.isTerminal) -> String {
        guard isTerminal else { return text }
        let parts = text.splitBytes(at: "\u{1b}", keepingEmpty: true)
        let plain = parts.dropFirst().map { part -> String in
            let rest = part.utf8.dropFirst().drop { "0123456789;:?".utf8.contains($0) }
            let isSequence = part.hasBytePrefix("[") && rest.first?.isAlphanumeric == true
            return isSequence ? String(decoding: rest.dropFirst(), as: UTF8.self) : "\u{1b}" + part
        }
        return ((parts.first ?? "") + plain.joined()).visible
    }

    /// Escapes all control sequences except Trivet's own colours, because messages may quote untrusted text.
    static func sanitized(_ text: String) -> String {
        let parts = text.split(separator: "\u{1b}", omittingEmptySubsequences: false)
        return parts.dropFirst().reduce(into: parts.first?.visibleLines ?? "") { shown, part in
            shown += (Paint.codes.contains { part.hasPrefix("[\($0)m") } ? "\u{1b}" : "^[") + part.visibleLines
        }
    }

    /// Reads an answer without showing it. Without a terminal it reads a line of standard input.
    static func askSecret(_ question: String) throws -> String {
        guard isInteractive else { return try InputLimit.line.readInputLine() }
        return try prompting { () throws -> String in
            guard let typed = unsafe getpass(question) else { throw Failure(.declined, "nothing was done") }
            return unsafe String(cString: typed)
        }
    }

    /// Prompts until the operator types yes or no. The end of input counts as no.
    static func confirm(_ question: String) -> Bool {
        var question = "\(question) [yes/no]"
        while let answer = reply(to: question) {
            if let isYes = isYes(answer) { return isYes }
            question = "Type the whole word, yes or no:"
        }
        return false
    }

    /// Parses the reply to a confirmation prompt. Returns nil for an unclear reply, including a lone `y`, which may be
    /// accidental.
    static func isYes(_ answer: String) -> Bool? {
        switch answer.lowercased().filter({ !$0.isWhitespace }) {
        case "yes": true
        case "no", "n": false
        default: nil
        }
    }

    static func ask(_ question: String) -> String { reply(to: question) ?? "" }

    private static func reply(to question: String) -> String? {
        prompting { () -> String? in
            write("\(isTerminal ? sanitized(question) : question) ")
            return readLine()
        }
    }

    private static func prompting<Value>(_ body: () throws -> Value) rethrows -> Value {
        silence.withLock { $0.isPrompting = true }
        write("")
        defer {
            write("")
            silence.withLock { $0.isPrompting = false }
        }
        return try body()
    }
}

/// ANSI text styles. They apply only on a terminal, and only if `NO_COLOR` is unset (https://no-color.org).
enum Paint: String, CaseIterable {
    case red = "31"
    case green = "32"
    case yellow = "33"
    case blue = "34"
    case magenta = "35"
    case cyan = "36"
    case dim = "2"
    case bold = "1"

    static let wanted = unsafe getenv("NO_COLOR") == nil
    /// All ANSI style codes that Trivet prints, including the reset code.
    static let codes = allCases.map(\.rawValue) + ["0"]

    func callAsFunction(_ text: String) -> String {
        guard Self.wanted, isatty(STDOUT_FILENO) == 1 else { return text }
        return "\u{1b}[\(rawValue)m\(text)\u{1b}[0m"
    }
}
