import Glibc
import Planning

/// Standard error is for people; standard output is for data.
enum Terminal {
    static let isTerminal = isatty(2) == 1
    static let isInteractive = isatty(0) == 1 && isTerminal

    static func say(_ text: String) { write((isTerminal ? harmless(text) : text) + "\n") }

    /// As it is; a terminal obeys what it says.
    ///
    /// - Returns: 0, or the system's number for why not all of it arrived.
    @discardableResult
    static func write(_ text: String, to descriptor: Int32 = STDERR_FILENO) -> Int32 {
        var bytes = Array(text.utf8)[...]
        while !bytes.isEmpty {
            let count = unsafe bytes.withUnsafeBytes { unsafe Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count > 0 {
                bytes = bytes.dropFirst(count)
            } else if errno == EAGAIN {
                // Another program that shares the terminal, such as ssh, does not want to wait for it.
                var room = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
                unsafe poll(&room, 1, -1)
            } else if errno != EINTR {
                return errno
            }
        }
        return 0
    }

    /// What others wrote, where it goes to a terminal. Colours are lost with it.
    static func visible(_ text: String, isTerminal: Bool = StandardOutput.isTerminal) -> String {
        isTerminal ? text.visible : text
    }

    /// Text of ours, in which words of others may stand: of all that a terminal obeys our own colours alone are left.
    static func harmless(_ text: String) -> String {
        let parts = text.split(separator: "\u{1b}", omittingEmptySubsequences: false)
        return parts.dropFirst().reduce(into: parts.first?.visibleLines ?? "") { shown, part in
            shown += (Paint.codes.contains { part.hasPrefix("[\($0)m") } ? "\u{1b}" : "^[") + part.visibleLines
        }
    }

    /// Reads an answer without showing it. Without a terminal it reads a line of standard input.
    static func askSecret(_ question: String) throws -> String {
        guard isInteractive else { return readLine() ?? "" }
        guard let typed = unsafe getpass(question) else {
            throw Failure(.declined, "nothing was done")
        }
        return unsafe String(cString: typed)
    }

    /// Asks until the answer is a yes or a no; without one it is a no.
    static func confirm(_ question: String) -> Bool {
        var question = "\(question) [yes/no]"
        while let answer = reply(to: question) {
            if let isYes = isYes(answer) { return isYes }
            question = "Type the whole word, yes or no:"
        }
        return false
    }

    /// Nil for what is neither, such as a `y` that slipped in.
    static func isYes(_ answer: String) -> Bool? {
        switch answer.lowercased().filter({ !$0.isWhitespace }) {
        case "yes": true
        case "no", "n": false
        default: nil
        }
    }

    static func ask(_ question: String) -> String { reply(to: question) ?? "" }

    private static func reply(to question: String) -> String? {
        write("\(isTerminal ? harmless(question) : question) ")
        return readLine()
    }
}

/// Colours where a terminal shows them and nobody asked for none (https://no-color.org).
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
    /// With the one that ends each.
    static let codes = allCases.map(\.rawValue) + ["0"]

    func callAsFunction(_ text: String, on descriptor: Int32 = 1) -> String {
        guard Self.wanted, isatty(descriptor) == 1 else { return text }
        return "\u{1b}[\(rawValue)m\(text)\u{1b}[0m"
    }
}
