import Escaping
import FoundationEssentials
import Platform
import Systems

/// The part of a log that the user has chosen on a service's page.
struct LogSelection: Sendable {
    static let pageLimit = 3000
    static let downloadLimit = 50_000
    static let invalidMessage = "The time range is not valid. Its start must be before its end."

    let name: String
    let query: LogQuery
    /// Whether the user asked for all lines of a period, rather than for the latest ones.
    private let expectsAllLines: Bool

    /// Reads the fields of the log's form. Returns nil if one of them is invalid.
    init?(_ fields: [String: String], isDownload: Bool, now: Date) {
        let given = fields.filter { !$0.value.isEmpty }
        guard let name = given["log"], ConsoleUsers.isPlain(name) else { return nil }
        var range = LogRange()
        if let text = given["from"] ?? given["since"] {
            guard let time = Self.time(text, now: now) else { return nil }
            range.since = time
        }
        if let text = given["until"] {
            guard let time = Self.time(text, now: now), range.contains(time) else { return nil }
            range.until = time
        }
        let hasPeriod = range.since != nil || range.until != nil
        range.tail = hasPeriod ? Self.pageLimit : 200
        if isDownload { range.tail = Self.downloadLimit }
        var query = LogQuery(names: [name], range: range)
        query.isLive = !isDownload
        if let replica = given["replica"] {
            query.host = replica.bytes(after: "@")
            if query.host == nil {
                guard ConsoleUsers.isPlain(replica), replica.hasBytePrefix(name + ".") else { return nil }
                query.names = [replica]
            }
        }
        self.name = name
        self.query = query
        expectsAllLines = hasPeriod || isDownload
    }

    /// Reads a time without a zone as UTC. Only a browser without JavaScript sends one.
    private static func time(_ text: String, now: Date) -> LogTime? {
        LogTime(asked: text, now: now) ?? LogTime(text + "Z")
    }

    /// Puts a note before the lines if older ones did not fit.
    func notingLimit(_ lines: [LogEntry]) -> [LogEntry] {
        guard expectsAllLines, let limit = query.range.tail, lines.count >= limit else { return lines }
        let text = "… These are the last \(limit) lines. Choose an earlier end, or run trivet logs \(name) --tail all."
        return [LogEntry(remark: text)] + lines
    }

    /// Formats the lines for a download.
    func file(_ lines: [LogEntry]) -> String {
        var text = ""
        for line in notingLimit(lines) {
            var separator = ""
            for part in [line.time, line.source, line.host, line.text] where !part.isEmpty {
                text += separator
                text += part
                separator = " "
            }
            text += "\n"
        }
        return text
    }
}
