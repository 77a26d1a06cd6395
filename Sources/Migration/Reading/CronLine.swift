import Escaping
import Estate
import Import

/// A line of a crontab, or the command of a systemd unit in the same form.
struct CronLine: Equatable {
    enum Origin { case crontab, timer, service }

    /// The number of bytes beyond which no variable is expanded. Debian's cron accepts far shorter commands.
    private static let maximumExpansion = 16_000

    var text: String
    var user: String
    var command: String
    /// The schedule in the syntax of the estate file's `jobs:`, or nil if that syntax cannot express it.
    var schedule: String?
    /// The file and line number, such as `/etc/crontab:7`, or the unit's name.
    var place = ""
    /// The variables that the crontab sets above this line.
    var variables: [String: String] = [:]
    /// Whether the command has an unescaped `%`, after which cron passes the rest of the line as standard input.
    var hasInput = false
    var origin = Origin.crontab
    /// Whether the unit belongs to one of the distribution's packages.
    var isPackaged = false
    /// False if the unit uses features of systemd that `command` does not reproduce.
    var isConvertible = true

    init(_ origin: Origin, command: String, user: String, at place: String) {
        text = ""
        self.origin = origin
        self.command = command
        self.user = user
        self.place = place
    }

    /// Returns all cron jobs, timers and services, including the scripts in `/etc/cron.daily` and its siblings.
    static func all(of old: OldServer) -> [CronLine] {
        let periods = ["hourly", "daily", "weekly", "monthly"]
        let crontabs = (old.found["cron"] ?? [:]).filter { !isIgnored($0.key) }.sorted(by: <)
        var all = crontabs.flatMap { lines(of: $0.value, file: $0.key) }.filter { line in
            !(line.command.containsBytes("run-parts") && periods.contains { line.command.containsBytes("/cron.\($0)") })
        }
        for script in (old.found["cron-script"] ?? [:]).keys.sorted() where !isIgnored(script) {
            guard let period = periods.first(where: { script.hasBytePrefix("/etc/cron.\($0)/") }),
                var line = CronLine("@\(period) \(Quote.shell(script))", user: "root")
            else { continue }
            line.place = script
            all.append(line)
        }
        return all + OldUnit.commands(of: old)
    }

    /// Whether Debian's cron skips a file because of its name, as it does with `/etc/cron.d/blog.bak`.
    private static func isIgnored(_ file: String) -> Bool {
        file.hasBytePrefix("/etc/cron.") && Paths.name(of: file).containsByte(of: ".~")
    }

    private static func lines(of crontab: String, file: String) -> [CronLine] {
        let owner = file.hasBytePrefix("/etc/") ? nil : Paths.name(of: file)
        var variables: [String: String] = [:]
        var lines: [CronLine] = []
        for (index, text) in crontab.splitBytes(at: "\n", keepingEmpty: true).enumerated() {
            if var line = CronLine(text, user: owner) {
                line.place = "\(file):\(index + 1)"
                line.variables = variables
                lines.append(line)
            } else if let value = text.bytes(after: "=") {
                let name = unquoted(text.bytes(before: "="))
                if Names.isVariable(name) { variables[name] = unquoted(value) }
            }
        }
        return lines
    }

    static func withoutBlanks(_ text: String) -> String {
        var text = text.drop(while: \.isWhitespace)
        while text.last?.isWhitespace == true { text.removeLast() }
        return String(text)
    }

    /// Removes the surrounding blanks and one pair of quotes. Cron expands nothing in an assignment.
    static func unquoted(_ text: String) -> String {
        let text = withoutBlanks(text)
        guard text.count > 1, let first = text.first, first == text.last, "'\"".contains(first) else { return text }
        return String(text.dropFirst().dropLast())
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
        hasInput = words[count].replacingBytes("\\%", with: "").containsBytes("%")
        schedule = Schedule(words.prefix(first == "@" ? 1 : 5).joined(separator: " "))?.text
    }

    /// Whether the job is a script in a directory such as `/etc/cron.daily`, which has no line to disable.
    var isPeriodicScript: Bool { command == Quote.shell(place) }

    var runsAtBoot: Bool { text.drop(while: \.isWhitespace).hasBytePrefix("@reboot") }

    /// The directory in which cron starts the command, assuming Debian's usual home directories.
    var home: String { variables["HOME"] ?? ["root": "/root", "www-data": "/var/www"][user] ?? "/home/\(user)" }

    /// Whether the command's paths depend on the home directory.
    var usesHome: Bool { refers(to: "HOME") || parsed.paths(home: "/a") != parsed.paths(home: "/b") }

    func refers(to variable: String) -> Bool {
        command.splitBytes(at: "$", keepingEmpty: true).dropFirst().contains { Self.variable(starting: $0) == variable }
    }

    private static func variable(starting text: String) -> String {
        let name = text.trimmingBytePrefix("{").utf8.prefix { $0.isAlphanumeric || $0 == UInt8(ascii: "_") }
        return String(decoding: name, as: UTF8.self)
    }

    /// The command with the values of the crontab's variables, except for the secret ones.
    var expanded: String {
        let pieces = command.splitBytes(at: "$", keepingEmpty: true)
        var result = pieces.first ?? ""
        for piece in pieces.dropFirst() {
            let name = Self.variable(starting: piece)
            let value = name == "HOME" ? home : variables[name]
            guard let value, !isSecret(name), result.utf8.count + value.utf8.count < Self.maximumExpansion else {
                result += "$" + piece
                continue
            }
            result += value + piece.trimmingBytePrefix(piece.hasBytePrefix("{") ? "{\(name)}" : name)
        }
        return result
    }

    var parsed: ShellLine { ShellLine(expanded) }

    var title: String {
        switch origin {
        case .crontab: "the cron job at \(place)"
        case .timer: "the timer \(place)"
        case .service: "the service \(place)"
        }
    }

    /// Names the job in messages. It omits the arguments, which may hold a password that Trivet does not recognise.
    var summary: String {
        // These two programs only prepare a directory or a file name, so they do not identify the job.
        let program = parsed.programs.first { !["cd", "date"].contains($0) }
        return title + (program.map { " (`\($0)`)" } ?? "")
    }

    /// Whether a variable of the crontab holds a secret. `KEY_DIRECTORY=/srv/keys` does not.
    func isSecret(_ variable: String) -> Bool {
        guard let value = variables[variable], OldSecrets.isSecret(variable, value) else { return false }
        return !Paths.isAbsolute(value) || Passwords.isSecret(variable)
    }

    /// The passwords and tokens in the command and in the crontab's variables.
    var passwords: [String] {
        let words = ShellLine(command).words
        var found: [String] = []
        for (option, value) in zip(words, words.dropFirst()) {
            let isLogin = ["-u", "--user"].contains(option) && command.containsBytes("curl")
            if isLogin, let password = value.bytes(after: ":") { found.append(password) }
            let isRedisLogin = option == "-a" && command.containsBytes("redis-cli")
            if isRedisLogin || option == "-p" && command.containsBytes("mongodump") { found.append(value) }
            if option.hasBytePrefix("--"), Passwords.isSecret(option), !option.containsBytes("=") {
                found.append(value)
            }
        }
        for word in words {
            found += OldSecrets.tokens(inURL: word)
            if Passwords.isSecret(word.bytes(before: "=")), let value = word.bytes(after: "=") { found.append(value) }
        }
        let literal = found.filter { value in !["$", "/", "-"].contains(where: value.hasBytePrefix) }
        let ofCrontab: [String] = variables.filter { isSecret($0.key) }.map(\.value)
        return markedPasswords + literal + ofCrontab
    }

    /// The passwords in the command: `-pWORD` for a MariaDB client, `--password=WORD`, and those in variables or URLs.
    private var markedPasswords: [String] {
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
}
