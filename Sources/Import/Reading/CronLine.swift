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
        schedule = Schedule(words.prefix(first == "@" ? 1 : 5).joined(separator: " "))?.text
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

    /// Returns the user that the options of `docker exec` choose, unless the shell computes it.
    static func user(inExec start: String) -> String? {
        let words = (start.bytes(after: "docker exec ") ?? "").splitBytes(atAnyOf: " \t=")
        guard let user = words.drop(while: { $0 != "-u" && $0 != "--user" }).dropFirst().first else { return nil }
        return user.utf8.allSatisfy { $0.isAlphanumeric || "_.-:".utf8.contains($0) } ? user : nil
    }
}
