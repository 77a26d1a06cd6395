import Escaping

/// The commands in one line of shell code. It is used to find out what a cron job touches, and never to run it.
struct ShellLine: Equatable {
    struct Command: Equatable {
        /// The words without their quotes. A command substitution is reduced to `$`.
        var words: [String] = []
        /// The files that input or output is redirected to.
        var redirections: [String] = []

        private static let prefixes: Set<String> = [
            "nice", "ionice", "nohup", "timeout", "env", "exec",
            "if", "then", "else", "fi", "do", "done", "!", "{", "}",
        ]

        /// The program and its arguments, without leading assignments, keywords and wrappers such as `nice -n 19`.
        var invocation: [String] {
            let rest = words.drop { word in
                let isOption = word.hasBytePrefix("-") || word.first?.isNumber == true
                return isOption || word.containsBytes("=") || Self.prefixes.contains(Paths.name(of: word))
            }
            return Array(rest)
        }
    }

    /// The parser's state in the line itself, or in one command substitution.
    private struct Level {
        var command = Command()
        var word = ""
        var quote: Unicode.Scalar?
        var isRedirecting = false
        /// The character that ends this command substitution.
        var terminator: Unicode.Scalar?

        mutating func endWord() {
            guard !word.isEmpty else { return }
            if isRedirecting { command.redirections.append(word) } else { command.words.append(word) }
            word = ""
            isRedirecting = false
        }

        mutating func endCommand() -> Command {
            endWord()
            defer { command = Command() }
            return command
        }
    }

    private(set) var commands: [Command] = []

    init(_ text: String) {
        var level = Level()
        var outer: [Level] = []
        var rest = Array(text.unicodeScalars)[...]
        while let character = rest.popFirst() {
            if character == level.quote {
                level.quote = nil
            } else if level.quote == "'" {
                level.word.unicodeScalars.append(character)
            } else if character == "\\" {
                if let escaped = rest.popFirst() { level.word.unicodeScalars.append(escaped) }
            } else if level.quote == nil, character == level.terminator, let enclosing = outer.popLast() {
                commands.append(level.endCommand())
                level = enclosing
            } else if character == "`" || (character == "$" && rest.first == "(") {
                let terminator: Unicode.Scalar = character == "`" ? "`" : ")"
                level.word += "$"
                outer.append(level)
                level = Level(terminator: terminator)
            } else if level.quote != nil {
                level.word.unicodeScalars.append(character)
            } else if character == "#", level.word.isEmpty {
                break
            } else {
                read(unquoted: character, into: &level)
            }
        }
        for var open in outer + [level] { commands.append(open.endCommand()) }
        commands.removeAll { $0 == Command() }
    }

    private mutating func read(unquoted character: Unicode.Scalar, into level: inout Level) {
        switch character {
        case "'", "\"": level.quote = character
        case " ", "\t": level.endWord()
        case "<", ">":
            // A digit before the operator is a file descriptor, as in `2>&1`.
            if ["1", "2"].contains(level.word) { level.word = "" }
            level.endWord()
            level.isRedirecting = true
        case "&" where level.isRedirecting && level.word.isEmpty: level.word = "/dev/fd/"
        case ";", "|", "&", "(", ")": commands.append(level.endCommand())
        default: level.word.unicodeScalars.append(character)
        }
    }

    /// The line in which each command such as `sh -c SCRIPT` is replaced by the commands of its script.
    var withInlineScripts: ShellLine {
        var line = self
        line.commands = commands.flatMap { command -> [Command] in
            let words = command.invocation
            guard words.count > 2, ["sh", "bash"].contains(Paths.name(of: words[0])), words[1].hasBytePrefix("-"),
                words[1].hasByteSuffix("c")
            else { return [command] }
            return [Command(words: [words[0]], redirections: command.redirections)] + ShellLine(words[2]).commands
        }
        return line
    }

    var words: [String] { commands.flatMap(\.words) }

    /// The names of the programs that run, without their directories.
    var programs: [String] { commands.compactMap(\.invocation.first).map { Paths.name(of: $0) } }

    /// Returns the absolute form of each word that looks like a path, taking `cd` into account.
    func paths(home: String) -> [String] {
        var directory = home
        var paths: [String] = []
        for command in commands {
            let invocation = command.invocation
            if invocation.first == "cd" {
                directory = Self.resolve(invocation.dropFirst().first ?? home, in: directory, home: home)
                paths.append(directory)
                continue
            }
            let values = command.words.compactMap { $0.bytes(after: "=") }.filter(Paths.isAbsolute)
            let operands = command.words.filter { word in
                word.containsBytes("/") && !word.containsByte(of: "=:%") && !word.hasBytePrefix("-")
            }
            for word in values + operands + command.redirections {
                paths.append(Self.resolve(word, in: directory, home: home))
            }
        }
        return paths
    }

    private static func resolve(_ word: String, in directory: String, home: String) -> String {
        var path = Paths.isAbsolute(word) ? word : "\(directory)/\(word)"
        if word == "~" || word.hasBytePrefix("~/") { path = home + word.trimmingBytePrefix("~") }
        var parts: [String] = []
        for part in Paths.components(of: path) where part != "." {
            if part == ".." { _ = parts.popLast() } else { parts.append(part) }
        }
        return "/" + parts.joined(separator: "/")
    }

    /// Whether a text contains a name or a path as a whole. `/srv/a` occurs in `/srv/a/b`, but not in `/srv/a2`.
    static func mentions(_ name: String, in text: String) -> Bool {
        guard !name.isEmpty else { return false }
        let bytes = Array(text.utf8)
        return ByteSearch(for: name).ranges(in: bytes).contains { range in
            let neighbours: [UInt8?] = [bytes[..<range.lowerBound].last, bytes[range.upperBound...].first]
            return !neighbours.compactMap { $0 }.contains { $0.isAlphanumeric || "_-.".utf8.contains($0) }
        }
    }
}
