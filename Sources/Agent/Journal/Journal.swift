import FoundationEssentials
import Logging
package import Systems
import Timeouts

/// The host's event log, stored in SQLite. Only the newest entries are kept.
package actor Journal {
    let database: SQLite
    private let host: String
    private let limit: Int

    /// Opens the journal. A corrupt file is renamed and replaced with an empty journal.
    package init(
        path: String,
        host: String,
        limit: Int = 10_000
    ) throws {
        self.host = host
        self.limit = limit
        do { database = try Self.open(path) } catch let error as SQLite.Failure where error.isDamage {
            let aside = path + ".damaged"
            for suffix in ["", "-wal", "-shm"] {
                try? FileManager.default.removeItem(atPath: aside + suffix)
                try? FileManager.default.moveItem(atPath: path + suffix, toPath: aside + suffix)
            }
            let database = try Self.open(path)
            let words = "the damaged journal was moved to \(aside)"
            let entry = JournalEntry(
                time: TaskClock.date,
                host: host,
                what: JournalEntry.What.journalDamaged,
                detail: words
            )
            try Self.insert(entry, into: database)
            self.database = database
        }
    }

    /// Records an event that the agent observed, or an action that it performed at the request of `who`. Errors such as
    /// a full disk are only logged.
    package func note(who: String = "agent", what: String, subject: String = "", detail: String = "") {
        Logger.agent.attempt("recording an event") {
            try record(JournalNote(who: who, what: what, subject: subject, detail: detail))
        }
    }

    package func record(_ note: JournalNote) throws {
        let entry = JournalEntry(
            time: TaskClock.date,
            host: host,
            who: note.who,
            what: note.what,
            subject: note.subject,
            detail: note.detail
        )
        try database.transaction {
            try Self.insert(entry, into: database)
            try database.run("DELETE FROM entry WHERE id <= (SELECT max(id) FROM entry) - ?", .integer(limit))
        }
    }

    /// Returns the entries, newest first.
    package func entries(_ filter: EventFilter = EventFilter(), limit: Int = 100) throws -> [JournalEntry] {
        let isSifted: Bool = filter.until != nil || !filter.names.isEmpty
        return Array(
            try entries(since: filter.since, limit: isSifted ? self.limit : limit).filter(filter.admits).prefix(limit)
        )
    }

    private func entries(since: Date?, limit: Int) throws -> [JournalEntry] {
        try database.rows(
            "SELECT id, time, host, who, what, subject, detail FROM entry WHERE time >= ? ORDER BY id DESC LIMIT ?",
            .real(since?.timeIntervalSince1970 ?? 0),
            .integer(limit)
        ) { row in
            JournalEntry(
                id: row.integer(0),
                time: Date(timeIntervalSince1970: row.real(1) ?? 0),
                host: row.text(2),
                who: row.text(3),
                what: row.text(4),
                subject: row.text(5),
                detail: row.text(6)
            )
        }
    }

    private static func insert(_ entry: JournalEntry, into database: SQLite) throws {
        try database.run(
            "INSERT INTO entry (time, host, who, what, subject, detail) VALUES (?, ?, ?, ?, ?, ?)",
            .real(entry.time.timeIntervalSince1970),
            .text(entry.host),
            .text(entry.who),
            .text(entry.what),
            .text(entry.subject),
            .text(entry.detail)
        )
    }

    private static func open(_ path: String) throws -> SQLite {
        let database = try SQLite(path: path)
        try database.run(script: "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL")
        let verdict = try database.rows("PRAGMA quick_check(1)") { $0.text(0) }.first ?? ""
        guard verdict == "ok" else { throw SQLite.Failure.damage(verdict) }
        try database.run(
            script: """
                CREATE TABLE IF NOT EXISTS entry (
                    id INTEGER PRIMARY KEY AUTOINCREMENT, time REAL NOT NULL, host TEXT NOT NULL, who TEXT NOT NULL,
                    what TEXT NOT NULL, subject TEXT NOT NULL, detail TEXT NOT NULL);
                \(spaceTables)
                """
        )
        return database
    }
}
