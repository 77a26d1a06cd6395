import Escaping
import Estate

/// A line of a crontab.
struct CronLine: Equatable {
    var text: String
    var user: String
    var command: String
    /// The schedule in the syntax of the estate file's `jobs:`, or nil if that syntax cannot express it.
    var schedule: String?

    static func all(of old: OldServer) -> [CronLine] {
        (old.found["cron"] ?? [:]).keys.sorted().flatMap { file in
            old.lines("cron", file).compactMap {
                CronLine($0, user: file.hasBytePrefix("/etc/") ? nil : file.splitBytes(at: "/").last)
            }
        }.filter { !$0.command.contains("run-parts") }
    }

    /// Parses a crontab line.
    ///
    /// - Parameter user: the crontab's owner, or nil for a system crontab, whose lines have a user field.
    init?(_ line: String, user: String?) {
        guard let first = line.first(where: { !$0.isWhitespace }), first.isNumber || "*@".contains(first) else {
            return nil
        }
        let count = (first == "@" ? 1 : 5) + (user == nil ? 1 : 0)
        let words = line.split(maxSplits: count, whereSeparator: \.isWhitespace).map(String.init)
        guard words.count > count else { return nil }
        text = line
        self.user = user ?? words[count - 1]
        command = String(words[count].drop(while: \.isWhitespace)).replacingBytes("\\%", with: "%")
        schedule =
            first == "@"
            ? ["@hourly": "hourly", "@daily": "daily 00:00", "@weekly": "sunday 00:00"][words[0]] : Self.schedule(words)
    }

    /// The first word of the command. For a variable assignment it is only the name, since the value may be a password.
    var program: String { command.bytes(before: " ").bytes(before: "=") }

    /// The passwords in the command: `-pWORD` for a MariaDB client, `--password=WORD`, and those in variables or URLs.
    var passwords: [String] {
        let marks = ["--password=", "PASSWORD=", "PASSPHRASE=", "_PWD=", "TOKEN=", "SECRET="]
        let named = marks.flatMap { command.splitBytes(at: $0, keepingEmpty: true).dropFirst() }
        // Look for `-pPASSWORD` only after a MySQL or MariaDB client, because `-p` means something else to other
        // programs.
        let pieces = command.splitBytes(at: " -p", keepingEmpty: true)
        let ofClients = zip(pieces, pieces.dropFirst()).compactMap { before, rest in
            let program = before.splitBytes(atAnyOf: ";|&").last ?? ""
            return ["mysql", "mariadb"].contains(where: program.containsBytes) ? rest : nil
        }
        let authorities = command.splitBytes(at: "://").dropFirst().compactMap { $0.splitBytes(atAnyOf: "/ ").first }
        let ofURLs = authorities.filter { $0.containsBytes("@") }.compactMap { $0.bytes(before: "@").bytes(after: ":") }
        return (named + ofClients + ofURLs).compactMap { rest in
            let quote = ["'", "\""].first(where: rest.hasBytePrefix)
            let unquoted = String(decoding: rest.utf8.prefix { !" \t;|&<>)'\"".utf8.contains($0) }, as: UTF8.self)
            let word = quote.map { rest.trimmingBytePrefix($0).bytes(before: $0) } ?? unquoted
            // Skip words that the shell would expand, because they are not the literal password.
            return word.isEmpty || quote != "'" && word.containsByte(of: "$`\\") ? nil : word
        }
    }

    private static func schedule(_ words: [String]) -> String? {
        let step = { (word: String) in word == "*" ? 1 : word.hasBytePrefix("*/") ? UInt8(word.dropFirst(2)) : nil }
        let days = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"]
        guard words[2] == "*", words[3] == "*" else { return nil }
        if let minute = UInt8(words[0]), let hour = UInt8(words[1]) {
            let day =
                words[4] == "*"
                ? "daily"
                : UInt8(words[4]).map { days[Int($0 % 7)] } ?? days.first { $0.prefix(3) == words[4].lowercased() }
            return day.map { "\($0) \(DaySpan.time(Int(hour) * 60 + Int(minute)))" }
        }
        guard words[4] == "*" else { return nil }
        if UInt8(words[0]) != nil { return step(words[1]).map { "every \($0)h" } }
        return words[1] == "*" ? step(words[0]).map { "every \($0)m" } : nil
    }
}
