import Estate
import Planning

/// Describes the input of `trivet db load` for MariaDB.
package enum DatabaseLoad {
    /// The compression format of the SQL input.
    package enum Form: String, Sendable, CaseIterable, Codable {
        case plain
        case gzip = "gz"
        case zstd = "zst"

        /// Chooses the format from the file name's extension.
        package init(file: String) {
            self = Self.allCases.first { file.hasSuffix(".\($0.rawValue)") } ?? .plain
        }
    }
}

/// The progress of loading SQL into a database.
package struct LoadProgress: Sendable, Equatable {
    package var bytes: Int
    /// The size of the input in bytes, or nil if it is unknown.
    package var total: Int?
    package var seconds: Double

    package init(bytes: Int, total: Int? = nil, seconds: Double) {
        self.bytes = bytes
        self.total = total
        self.seconds = seconds
    }

    /// The progress line, such as `123 MiB of 1.2 GiB, 24 MiB a second, 45 s left`.
    package var text: String {
        let amount = ByteCount.text(bytes) + (total.map { " of \(ByteCount.text($0))" } ?? "")
        guard seconds >= 1, bytes > 0 else { return amount }
        let rate = Double(bytes) / seconds
        let left = total.map { ", \(Age.text(Int((Double(max(0, $0 - bytes)) / rate).rounded(.up)))) left" } ?? ""
        return "\(amount), \(ByteCount.text(Int(rate))) a second\(left)"
    }

    /// The progress line of one step among several. It shows the time so far whenever the bytes allow no estimate.
    package func line(for step: String) -> String {
        let isMeasured: Bool = bytes > 0 && bytes < (total ?? Int.max)
        return isMeasured ? "\(step): \(text)" : "\(step): \(Age.text(Int(seconds))) so far"
    }

    /// Parses the byte count from a progress line of `dd`, such as `12345 bytes (12 kB, 12 KiB) copied, 1 s, 12 kB/s`.
    package static func copied(_ line: String) -> Int? {
        let words = line.split(separator: " ", maxSplits: 2)
        guard words.count == 3, words[1] == "bytes" || words[1] == "byte", line.contains(" copied, ") else {
            return nil
        }
        return Int(words[0])
    }
}
