import Escaping
package import Estate

/// Finds the values of secrets in text that is about to be written to a plain file.
///
/// Short values, numbers and words such as `postgres` also occur for other reasons, so they match only where a password
/// is expected.
package struct KnownSecrets {
    /// One escaped or literal form in which a secret can appear in a file.
    package struct Spelling {
        package var written: String
        /// The text that Compose gets when it unescapes this spelling of the secret.
        package var inCompose: String
        /// The text that a shell gets when it unescapes this spelling of the secret.
        package var inShell: String
        fileprivate var isDistinctive: Bool
    }

    package struct Match {
        package var range: Range<Int>
        package var spelling: Spelling
    }

    private static let labels = [
        "password", "passwd", "pass", "pwd", "_pw", "secret", "token", "key", "salt", "identified by",
    ]
    /// All forms of the secrets, longest first. They are indexed by their first two bytes, so that a single pass finds
    /// all matches.
    private var spellings = [[Spelling]](repeating: [], count: 1 << 16)

    /// Prepares a search for the given secrets.
    ///
    /// - Parameter publicNames: the names of images, services, users and paths, which stay visible even if a password
    ///   equals one.
    package init(_ secrets: some Sequence<Secret>, publicNames: [String]) {
        // Strip a trailing line break, which a secret has if it was read from a file.
        let texts = secrets.map { $0.reveal() }.map { $0.last?.isNewline == true ? String($0.dropLast()) : $0 }
        let switches: Set<String> = ["true", "false", "yes", "off"]
        let values = texts.filter { $0.utf8.count > 2 && !switches.contains($0) }
        let names = publicNames.unique.joined(separator: "\n")
        let all = values.unique.flatMap { value in
            let isWord = value.utf8.count <= 10 && value.dropFirst().allSatisfy(\.isLowercase)
            let isDistinctive = value.utf8.count >= 8 && !isWord && Int32(value) == nil && !names.containsBytes(value)
            return Self.spellings(of: value, isDistinctive: isDistinctive)
        }
        for spelling in all.sorted(by: { $0.written.utf8.count > $1.written.utf8.count }) {
            spellings[Self.index(Array(spelling.written.utf8.prefix(2)), at: 0)].append(spelling)
        }
    }

    private static func spellings(of value: String, isDistinctive: Bool) -> [Spelling] {
        let inYAML = [value, Escape.yaml(value), Escape.singleQuotedYAML(value)]
        let inCompose = inYAML + inYAML.map(Escape.dollars)
        let inShell = [value] + Escape.shellSpellings(value)
        return (inCompose + inShell + inShell.map(Escape.cron) + [Escape.url(value)]).unique.map { written in
            Spelling(
                written: written,
                inCompose: inCompose.contains(written) ? value : written,
                inShell: inShell.contains(written) ? value : written,
                isDistinctive: isDistinctive
            )
        }
    }

    private static func index(_ bytes: [UInt8], at offset: Int) -> Int {
        Int(bytes[offset]) << 8 | Int(bytes[offset + 1])
    }

    /// The secret strings that are unusual enough to be treated as secrets in any context.
    package var distinctiveTexts: [String] { spellings.joined().filter(\.isDistinctive).map(\.written) }

    /// Finds all occurrences of secrets, in order. If two overlap, the earlier or longer one wins.
    package func matches(in text: String) -> [Match] { matches(inBytes: Array(text.utf8)) }

    package func matches(inBytes bytes: [UInt8]) -> [Match] {
        var found: [Match] = []
        var offset = 0
        while offset + 1 < bytes.count {
            let match = match(in: bytes, at: offset)
            if let match { found.append(match) }
            offset += match?.range.count ?? 1
        }
        return found
    }

    private func match(in bytes: [UInt8], at offset: Int) -> Match? {
        for spelling in spellings[Self.index(bytes, at: offset)]
        where bytes[offset...].starts(with: spelling.written.utf8) {
            let range = offset..<offset + spelling.written.utf8.count
            if spelling.isDistinctive || Self.isPlaceOfPassword(range, in: bytes) {
                return Match(range: range, spelling: spelling)
            }
        }
        return nil
    }

    package func replacingMatches(in text: String, with replacement: (Match) -> String) -> String {
        let bytes = Array(text.utf8)
        var output: [UInt8] = []
        var start = 0
        for match in matches(inBytes: bytes) {
            output += bytes[start..<match.range.lowerBound] + replacement(match).utf8
            start = match.range.upperBound
        }
        return String(decoding: output + bytes[start...], as: UTF8.self)
    }

    /// Replaces every secret with `[secret]`, for text that is only displayed.
    package func redacted(_ text: String) -> String { replacingMatches(in: text) { _ in "[secret]" } }

    /// Whether the range is where a password is expected: a whole word after `-p`, `password=` or `curl -u user:`, or
    /// inside `://user:…@`.
    private static func isPlaceOfPassword(_ range: Range<Int>, in bytes: [UInt8]) -> Bool {
        let next = bytes[range.upperBound...].first
        if let next, next.isAlphanumeric || "-_./".utf8.contains(next) { return false }
        let line = bytes[..<range.lowerBound].suffix(100).reversed().prefix { $0 != UInt8(ascii: "\n") }
        let gap = line.prefix(while: " \t=:>,]'\"\\".utf8.contains)
        let before = String(decoding: line.dropFirst(gap.count).reversed(), as: UTF8.self).lowercased()
        if next == UInt8(ascii: "@") { return gap.first == UInt8(ascii: ":") && before.containsBytes("://") }
        let word = before.splitBytes(atAnyOf: " \t[,'\"").last
        if word == "-p" { return !gap.contains(UInt8(ascii: " ")) }
        if gap.first == UInt8(ascii: ":"), before.containsBytes("curl ") {
            let option = before.splitBytes(atAnyOf: " \t='\"").dropLast().last
            if option == "-u" || option == "--user" { return true }
        }
        return !gap.isEmpty && labels.contains(where: before.hasByteSuffix)
    }
}
