import ArgumentParser
import Estate
import Operations
import Planning
import Systems

struct DbTopCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "top",
        abstract: "Show active database sessions and their statements.",
        discussion: """
            The command queries the routers of all hosts. It lists the longest-running statement first, and hides
            literal values. On a terminal the table refreshes until you press Ctrl-C.

            EXAMPLES
              trivet db top
              trivet db top --all --once
              trivet db top --format json | jq '.sessions[] | select(.milliseconds > 1000)'
            """
    )

    @OptionGroup var estate: EstateOption
    @Flag(name: [.customShort("a"), .long], help: "Include idle sessions.") var all = false
    @Flag(help: "Print the table once and exit.") var once = false
    @Option(help: ArgumentHelp("Set the refresh interval.", valueName: "seconds")) var every = 1.0
    @Option(help: "Choose the output format.") var format = OutputFormat.text
    @OptionGroup var postgres: PostgresOption

    func validate() throws {
        if !(0.1...3600).contains(every) { throw ValidationError("--every takes 0.1 to 3600 seconds") }
    }

    func run() async throws {
        if let access = try await PostgresAccess.meant(estate.context(), isChosen: postgres.isChosen) {
            return try await show(access)
        }
        let client = try DatabaseClient(estate.context(), looks: true)
        let hosts = EstateClient(client.context)
        guard format == .text, !once, LiveTable.isPossible else {
            let found = try await hosts.get(DatabaseAPI.estateSessions)
            switch format {
            case .text: print(SessionsText.render(found, of: client.estate.name, all: all).joined(separator: "\n"))
            case .json: try Listing.json(SessionsText.shown(found, all: all))
            }
            return
        }
        let name = client.estate.name
        let all = all
        let table = LiveTable()
        while true {
            // If the host is lost, the next iteration connects to another one.
            do {
                try await hosts.watch(DatabaseAPI.estateSessions, every: .seconds(every)) { found in
                    table.show(SessionsText.render(found, of: name, all: all))
                }
            } catch let failure as Failure where failure.kind != .invalid {
                table.show(failure.description.split(separator: "\n").map(String.init))
                try await Task.sleep(for: .seconds(1))
            }
        }
    }
}

extension DbTopCommand {
    private func show(_ access: PostgresAccess) async throws {
        func shown(_ sessions: [PostgresActivity]) -> [PostgresActivity] {
            sessions.filter { all || $0.isInTransaction }
        }
        func lines(_ sessions: [PostgresActivity]) -> [String] {
            let running = sessions.count { $0.milliseconds != nil }
            let head = "\(access.estate.name): \(sessions.count) sessions on PostgreSQL, \(running) running a statement"
            let rows = shown(sessions)
            return [head] + (rows.isEmpty ? [] : [""] + Listing.table(rows).split(separator: "\n").map(String.init))
        }
        guard format == .text else { return try Listing.json(["sessions": shown(await access.sessions())]) }
        guard !once, LiveTable.isPossible else {
            return print(lines(try await access.sessions()).joined(separator: "\n"))
        }
        let table = LiveTable()
        while true {
            do { table.show(lines(try await access.sessions())) } catch let failure as Failure
                where failure.kind != .invalid
            {
                table.show(failure.description.split(separator: "\n").map(String.init))
            }
            try await Task.sleep(for: .seconds(every))
        }
    }
}

extension PostgresActivity: Listable {
    static let columns = ["TIME", "PID", "USER", "DATABASE", "WAITS FOR", "STATEMENT"]

    var cells: [String] {
        [
            milliseconds.map(DatabaseSession.time) ?? "-", "\(id)", user, Terminal.visible(database),
            blockers.map(String.init).joined(separator: ", "),
            statement.map(DatabaseSession.oneLine) ?? (isInTransaction ? "(holds an open transaction)" : ""),
        ]
    }
}

/// Formats the text output of `trivet db top`.
enum SessionsText {
    static func shown(_ found: EstateSessions, all: Bool) -> EstateSessions {
        var found = found
        if !all { found.sessions.removeAll { !$0.isAtWork } }
        return found
    }

    static func render(_ found: EstateSessions, of estate: String, all: Bool) -> [String] {
        let running = found.sessions.count { $0.milliseconds != nil }
        let open = found.sessions.count { $0.isInTransaction }
        let count = found.sessions.count
        let sessions = "\(count) session\(count == 1 ? "" : "s")"
        var lines = ["\(estate): \(sessions), \(running) running a statement, \(open) in a transaction"]
        lines += found.missing.sorted { $0.key < $1.key }.map { "  \(Paint.red("✗")) \($0.key): \($0.value)" }
        let rows = shown(found, all: all).sessions
        guard !rows.isEmpty else { return lines }
        let table = Listing.table(rows)
        return lines + [""] + table.split(separator: "\n").map(String.init)
    }
}

extension DatabaseSession: Listable {
    static let columns = ["TIME", "USER", "DATABASE", "CLIENT", "HOST", "MEMBER", "STATEMENT"]

    var cells: [String] {
        [
            milliseconds.map(Self.time) ?? "-", user, schema ?? "-", client, host ?? "", member ?? "-",
            statement.map(Self.oneLine) ?? note,
        ]
    }

    /// Describes the state that an idle session holds, such as an open transaction.
    private var note: String {
        let ties = (isInTransaction ? ["an open transaction"] : []) + holds
        return ties.isEmpty ? "" : "(holds \(ties.joined(separator: ", ")))"
    }

    /// Formats a duration with two decimals, such as `0.25 s`. From two minutes on, it uses larger units.
    static func time(_ milliseconds: Int) -> String {
        guard milliseconds < 120_000 else { return Age.text(milliseconds / 1000) }
        let hundredths = milliseconds / 10 % 100
        return "\(milliseconds / 1000).\(hundredths < 10 ? "0" : "")\(hundredths) s"
    }

    static func oneLine(_ text: String) -> String {
        Terminal.visible(text.split(whereSeparator: \.isWhitespace).joined(separator: " "))
    }
}
