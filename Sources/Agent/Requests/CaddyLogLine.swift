/// Parses a line of the log that `CaddyConfiguration.requestLog(file:)` sets up.
///
/// It relies on the fixed order of the keys, which is much faster than decoding JSON.
struct CaddyLogLine {
    private static let fieldCount = 9
    private var rest: RequestRecord.Bytes

    /// Returns nil for a damaged line, and for a request that reached no route.
    static func parse(_ bytes: RequestRecord.Bytes) -> RequestRecord? {
        var line = CaddyLogLine(rest: bytes)
        guard let time = line.number(after: #"{"ts":"#), line.skip(#","user_id":""#) else { return nil }
        let fields = line.tagFields()
        guard fields.count >= 3, let duration = line.number(after: #","duration":"#),
            let size = line.number(after: #","size":"#), var status = line.number(after: #","status":"#)
        else { return nil }
        // Caddy logs no status for a WebSocket, or for a visitor who left before the response.
        if status == 0 { status = fields[2].isEmpty ? 499 : 101 }
        return RequestRecord(
            time: time / 1_000_000,
            status: status,
            microseconds: duration / 1000,
            bytes: size,
            isPlanned: !fields[1].isEmpty,
            route: fields[0],
            details: RequestRecord.Details(fields.dropFirst(3))
        )
    }

    private mutating func skip(_ text: String) -> Bool {
        guard rest.starts(with: text.utf8) else { return false }
        rest = rest.dropFirst(text.utf8.count)
        return true
    }

    private mutating func number(after key: String) -> Int? {
        guard skip(key), let end = rest.firstIndex(where: { $0 < 0x30 || $0 > 0x39 }) else { return nil }
        defer { rest = rest[end...] }
        return RequestRecord.number(rest[..<end])
    }

    /// Splits a JSON string at its line breaks. The fields stay escaped, so they contain no tabs or line breaks.
    private mutating func tagFields() -> [RequestRecord.Bytes] {
        let bytes = rest
        var fields: [RequestRecord.Bytes] = []
        fields.reserveCapacity(Self.fieldCount)
        var start = bytes.startIndex
        var index = start
        while index + 1 < bytes.endIndex {
            if bytes[index] == UInt8(ascii: "\"") {
                fields.append(bytes[start..<index])
                rest = bytes[(index + 1)...]
                return fields
            }
            let isEscape = bytes[index] == UInt8(ascii: "\\")
            if isEscape, bytes[index + 1] == UInt8(ascii: "n"), fields.count < Self.fieldCount - 1 {
                fields.append(bytes[start..<index])
                start = index + 2
            }
            index += isEscape ? 2 : 1
        }
        return []
    }
}
