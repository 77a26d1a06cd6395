import FoundationEssentials
import Systems

/// The format of a log stream. Each record is one line, and its first byte gives its kind.
///
/// - `@CONTAINER HOST SOURCE` names the origin of the following lines.
/// - `oTIME TEXT` and `eTIME TEXT` are lines of standard output and standard error.
/// - `{…}` is any other ``LogMessage`` as JSON.
/// - An empty line shows that the agent is still working.
///
/// Tabs separate the fields. A log line that would not fit these rules is sent as JSON, so that a container cannot
/// forge a record.
package enum LogRecords {
    package static let contentType = "text/plain; charset=utf-8"

    /// Encodes a batch of messages. An empty batch becomes an empty line.
    package static func encode(_ batch: [LogMessage]) throws -> [UInt8] {
        guard !batch.isEmpty else { return [LogByte.newline] }
        var writer = LogRecordWriter()
        for message in batch {
            if case .line(let entry, let container) = message, writer.write(entry, of: container) { continue }
            let json: Data = try JSONEncoder().encode(message)
            writer.bytes.append(contentsOf: json)
            writer.bytes.append(LogByte.newline)
        }
        return writer.bytes
    }
}

/// Decodes one stream of ``LogRecords``, whose chunks may end anywhere.
package struct LogRecordParser: Sendable {
    private var rest: [UInt8] = []
    private var origin: LogOrigin?

    package init() {}

    /// Returns the messages that the chunk completes. It ignores records that it does not know.
    package mutating func messages(in chunk: [UInt8]) -> [LogMessage] {
        guard let last = chunk.lastIndex(of: LogByte.newline) else {
            rest.append(contentsOf: chunk)
            return []
        }
        let bytes: [UInt8] = rest.isEmpty ? chunk : rest + chunk
        rest = Array(chunk[(last + 1)...])
        var found: [LogMessage] = []
        var start = 0
        while let end = bytes[start...].firstIndex(of: LogByte.newline) {
            if let message = parse(bytes[start..<end]) { found.append(message) }
            start = end + 1
        }
        return found
    }

    private mutating func parse(_ record: ArraySlice<UInt8>) -> LogMessage? {
        guard let kind = record.first else { return nil }
        let body: ArraySlice<UInt8> = record.dropFirst()
        if kind == LogByte.origin {
            let parts: [ArraySlice<UInt8>] = body.split(separator: LogByte.tab, omittingEmptySubsequences: false)
            let fields: [String] = parts.map { String(decoding: $0, as: UTF8.self) }
            origin = fields.count == 3 ? LogOrigin(container: fields[0], host: fields[1], source: fields[2]) : nil
            return nil
        }
        guard kind == LogByte.output || kind == LogByte.error else {
            return try? JSONDecoder().decode(LogMessage.self, from: Data(record))
        }
        guard let known = origin, let tab = body.firstIndex(of: LogByte.tab) else { return nil }
        let entry = LogEntry(
            source: known.source,
            host: known.host,
            stream: kind == LogByte.error ? "stderr" : "stdout",
            time: String(decoding: body[..<tab], as: UTF8.self),
            text: String(decoding: body[(tab + 1)...], as: UTF8.self)
        )
        return LogMessage.line(entry: entry, container: known.container)
    }
}

private enum LogByte {
    static let tab: UInt8 = 0x09
    static let newline: UInt8 = 0x0a
    static let origin = UInt8(ascii: "@")
    static let output = UInt8(ascii: "o")
    static let error = UInt8(ascii: "e")
}

private struct LogOrigin: Sendable, Equatable {
    var container: String
    var host: String
    var source: String
}

private struct LogRecordWriter {
    var bytes: [UInt8] = []
    var origin: LogOrigin?

    /// Appends a log line. If the line needs JSON, it appends nothing and returns false.
    mutating func write(_ entry: LogEntry, of container: String) -> Bool {
        let isError: Bool = entry.stream == "stderr"
        guard isError || entry.stream == "stdout" else { return false }
        let start: Int = bytes.count
        let next = LogOrigin(container: container, host: entry.host, source: entry.source)
        var fits = true
        if next != origin { fits = announce(next) }
        bytes.append(isError ? LogByte.error : LogByte.output)
        guard fits, field(entry.time, end: LogByte.tab), field(entry.text, end: LogByte.newline) else {
            bytes.removeLast(bytes.count - start)
            return false
        }
        origin = next
        return true
    }

    private mutating func announce(_ next: LogOrigin) -> Bool {
        bytes.append(LogByte.origin)
        guard field(next.container, end: LogByte.tab), field(next.host, end: LogByte.tab) else { return false }
        return !next.source.utf8.contains(LogByte.tab) && field(next.source, end: LogByte.newline)
    }

    /// Appends a field and the byte that ends it. Returns false if the field would end early.
    private mutating func field(_ text: String, end: UInt8) -> Bool {
        let start: Int = bytes.count
        bytes.append(contentsOf: text.utf8)
        let fits: Bool = bytes[start...].allSatisfy { $0 != end && $0 != LogByte.newline }
        bytes.append(end)
        return fits
    }
}
