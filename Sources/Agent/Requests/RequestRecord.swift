import Platform
import Systems

/// One request as the archive stores it: a line of fields that are separated by tabs.
///
/// Text stays in bytes, because creating strings would take most of the recorder's time.
struct RequestRecord {
    typealias Bytes = ArraySlice<UInt8>

    /// The fields that describe the visitor. A request that is only counted has none.
    struct Details {
        var address: Bytes
        var person: Bytes
        var method: Bytes
        var name: Bytes
        var userAgent: Bytes
        var path: Bytes
    }

    static let tab = UInt8(ascii: "\t")
    static let newline = UInt8(ascii: "\n")

    /// The end of the response, in milliseconds since 1970.
    var time: Int
    var status: Int
    var microseconds: Int
    var bytes: Int
    /// Whether the response was the page for maintenance or for a paused service.
    var isPlanned: Bool
    var route: Bytes
    var details: Details?

    var isServerError: Bool { status / 100 == 5 && !isPlanned }
    /// Whether the duration is a response time. That of a WebSocket is the lifetime of its connection.
    var isTimed: Bool { status != 101 }

    func append(to line: inout [UInt8]) {
        let numbers: [Int] = [time, status, microseconds, bytes, isPlanned ? 1 : 0]
        for number in numbers {
            line.append(contentsOf: String(number).utf8)
            line.append(Self.tab)
        }
        line.append(contentsOf: route)
        if let details {
            for field in [
                details.address, details.person, details.method, details.name, details.userAgent, details.path,
            ] {
                line.append(Self.tab)
                line.append(contentsOf: field)
            }
        }
        line.append(Self.newline)
    }

    /// The request as `trivet requests` lists it, unless it was only counted.
    var listed: VisitorRequest? {
        guard let details else { return nil }
        var request = VisitorRequest()
        request.time = LogTime(nanoseconds: time &* 1_000_000).text
        request.route = Self.text(route)
        request.name = Self.text(details.name)
        request.method = Self.text(details.method)
        request.path = Self.text(details.path)
        request.status = status
        request.bytes = bytes
        request.seconds = Double(microseconds) / 1_000_000
        if !details.address.isEmpty { request.address = Self.text(details.address) }
        if !details.person.isEmpty { request.person = Self.text(details.person) }
        if !details.userAgent.isEmpty { request.userAgent = Self.text(details.userAgent) }
        return request
    }

    static func text(_ bytes: Bytes) -> String { String(decoding: bytes, as: UTF8.self) }

    static func number(_ digits: Bytes) -> Int? {
        var value = 0
        for digit in digits {
            guard digit >= 0x30, digit <= 0x39, value < Int.max / 10 else { return nil }
            value = value * 10 + Int(digit - 0x30)
        }
        return digits.isEmpty ? nil : value
    }
}

extension RequestRecord {
    /// Parses a line of the archive.
    init?(stored line: Bytes) {
        let fields: [Bytes] = line.split(separator: Self.tab, omittingEmptySubsequences: false)
        guard fields.count >= 6, let time = Self.number(fields[0]), let status = Self.number(fields[1]),
            let microseconds = Self.number(fields[2]), let bytes = Self.number(fields[3])
        else { return nil }
        let isPlanned = Self.number(fields[4]) == 1
        self.init(
            time: time,
            status: status,
            microseconds: microseconds,
            bytes: bytes,
            isPlanned: isPlanned,
            route: fields[5],
            details: Details(fields.dropFirst(6))
        )
    }
}

extension RequestRecord.Details {
    /// Takes the fields in the order that Caddy's log and the archive share.
    init?(_ fields: ArraySlice<RequestRecord.Bytes>) {
        guard fields.count == 6 else { return nil }
        let first = fields.startIndex
        self.init(
            address: fields[first],
            person: fields[first + 1],
            method: fields[first + 2],
            name: fields[first + 3],
            userAgent: fields[first + 4],
            path: fields[first + 5]
        )
    }
}
