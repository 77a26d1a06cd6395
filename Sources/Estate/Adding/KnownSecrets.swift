import Escaping

/// Finds the values of secrets in text that is about to be written to a plain file.
///
/// A short value, a number or a word such as `postgres` occurs in files for other reasons. It counts only where a password would stand.
package struct KnownSecrets {
    package struct Match {
        package var range: Range<Int>
        /// The text as it stands there.
        package var written: String
        /// The same after the reader of Compose files has undone its escapes.
        package var parsed: String
    }

    private struct Spelling {
        var written: String
        var parsed: String
        var isDistinctive: Bool
        var search: ByteSearch
    }

    private static let commonWords = "password localhost database postgresql production internal disabled".splitBytes(
        at: " "
    )
    private static let labels = [
        "password", "passwd", "pass", "pwd", "secret", "token", "key", "salt", "identified by",
    ]
    private let spellings: [Spelling]

    /// - Parameter publicNames: names of images, services, users and paths, which stay readable even where a password repeats them.
    package init(_ secrets: some Sequence<Secret>, publicNames: [String]) {
        // A secret that came from a file ends with a line break.
        let values = secrets.map { $0.reveal() }.map { $0.last?.isNewline == true ? String($0.dropLast()) : $0 }
            .filter { $0.utf8.count > 2 && !["true", "false", "yes", "off"].contains($0) }
        let names = publicNames.joined(separator: "\n")
        spellings = values.unique.flatMap { value in
            let isDistinctive =
                value.utf8.count >= 8 && !names.containsBytes(value) && Int32(value) == nil
                && !Self.commonWords.contains { $0.hasPrefix(value.lowercased()) }
            let inCompose = [value, Escape.dollars(value), Escape.yaml(value), Escape.dollars(Escape.yaml(value))]
            return (inCompose + [Escape.url(value), Escape.cron(value)]).unique.map { written in
                Spelling(
                    written: written,
                    parsed: inCompose.contains(written) ? value : written,
                    isDistinctive: isDistinctive,
                    search: ByteSearch(for: written)
                )
            }
        }
    }

    /// The texts that are a secret wherever they stand.
    package var distinctiveTexts: [String] { spellings.filter(\.isDistinctive).map(\.written) }

    /// In the order of the text. Of two matches that overlap, the earlier or longer one counts.
    package func matches(in text: String) -> [Match] {
        let bytes = Array(text.utf8)
        let all = spellings.flatMap { spelling in
            spelling.search.ranges(in: bytes).filter { spelling.isDistinctive || Self.isPlaceOfPassword($0, in: bytes) }
                .map { Match(range: $0, written: spelling.written, parsed: spelling.parsed) }
        }
        var apart: [Match] = []
        for match in all.sorted(by: { ($0.range.lowerBound, $1.range.count) < ($1.range.lowerBound, $0.range.count) })
        where match.range.lowerBound >= apart.last?.range.upperBound ?? 0 {
            apart.append(match)
        }
        return apart
    }

    package func replacingMatches(in text: String, with replacement: (Match) -> String) -> String {
        let bytes = Array(text.utf8)
        var output: [UInt8] = []
        var start = 0
        for match in matches(in: text) {
            output += bytes[start..<match.range.lowerBound] + replacement(match).utf8
            start = match.range.upperBound
        }
        return String(decoding: output + bytes[start...], as: UTF8.self)
    }

    /// For text that only people read.
    package func redacted(_ text: String) -> String { replacingMatches(in: text) { _ in "[secret]" } }

    /// Whether it is a whole word after `-p` or `password=`, or in `://user:…@`.
    private static func isPlaceOfPassword(_ range: Range<Int>, in bytes: [UInt8]) -> Bool {
        let next = bytes[range.upperBound...].first
        if let next, next.isAlphanumeric || "-_./".utf8.contains(next) { return false }
        let line = bytes[..<range.lowerBound].suffix(100).reversed().prefix { $0 != UInt8(ascii: "\n") }
        let gap = line.prefix(while: " \t=:>,]'\"\\".utf8.contains)
        let before = String(decoding: line.dropFirst(gap.count).reversed(), as: UTF8.self).lowercased()
        if next == UInt8(ascii: "@") { return gap.first == UInt8(ascii: ":") && before.containsBytes("://") }
        let word = before.splitBytes(atAnyOf: " \t[,'\"").last
        if word == "-p" { return !gap.contains(UInt8(ascii: " ")) }
        return !gap.isEmpty && labels.contains(where: before.hasByteSuffix)
    }
}
