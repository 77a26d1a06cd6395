package import FoundationEssentials

/// The GTIDs, times and positions of the transactions in a MariaDB binary log. The transactions' content is untrusted
/// and is skipped.
package struct BinaryLog: Sendable, Equatable {
    package struct Change: Sendable, Equatable {
        /// The GTID's replication domain. For example, `77-1-428` is transaction 428 of domain 77.
        package var domain: Int
        package var number: Int
        /// The transaction's time in seconds since 1970, by the clock of the server that made it.
        package var time: Int
        /// The byte offset at which the transaction begins in the log.
        package var position: Int
    }

    /// The last sequence number of each GTID domain before this log file began.
    package var before: [Int: Int] = [:]
    package var changes: [Change] = []
    /// The byte offset at which the last complete event begins.
    package var end = 4

    private static let mark: [UInt8] = [0xfe, 0x62, 0x69, 0x6e]
    private static let header = 19

    /// Returns nil if the data is not a MariaDB binary log.
    package init?(_ log: Data) {
        guard log.starts(with: Self.mark) else { return nil }
        func number(_ at: Int, _ size: Int) -> Int {
            (0..<size).reduce(0) { $0 | Int(log[log.startIndex + at + $1]) << (8 * $1) }
        }
        var at = Self.mark.count
        while at + Self.header <= log.count {
            let length = number(at + 9, 4)
            // The last event may be truncated if the server crashed.
            guard length >= Self.header, at + length <= log.count else { break }
            end = at
            switch number(at + 4, 1) {
            case 162 where length >= Self.header + 13:
                changes.append(
                    Change(domain: number(at + 27, 4), number: number(at + 19, 7), time: number(at, 4), position: at)
                )
            case 163 where length >= Self.header + 4:
                let count = min(number(at + 19, 4) & 0x0fff_ffff, (length - Self.header - 4) / 16)
                for entry in 0..<count { before[number(at + 23 + 16 * entry, 4)] = number(at + 31 + 16 * entry, 7) }
            default: break
            }
            at += length
        }
    }
}
