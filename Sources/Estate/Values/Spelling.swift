/// Suggests corrections for misspelt names.
package enum Spelling {
    /// Returns the most similar known word, or nil if none is close enough to suggest a typo.
    package static func nearest(to word: String, among known: [String]) -> String? {
        let limit = max(1, min(3, word.prefix(9).count / 3 + 1))
        let word = word.prefix(64).lowercased()
        // Limit the candidates, so that a file with many names and many errors does not take quadratic time.
        let candidates = known.lazy.filter { abs($0.utf8.count - word.utf8.count) <= 2 * limit }.prefix(100)
        return candidates.map { name in (name: name, distance: distance(word, name.lowercased(), upTo: limit)) }
            .min { $0.distance < $1.distance }.flatMap { $0.distance <= limit ? $0.name : nil }
    }

    /// Returns a "did you mean …?" suggestion, or lists the valid names if none is similar.
    package static func remedy(for word: String, among known: [String]) -> String {
        if word.unicodeScalars.contains(where: { $0.properties.isWhitespace && !$0.isASCII }) {
            return "replace the non-breaking spaces, which often come from copying a web page, with ordinary spaces"
        }
        let start = "\(word)_"
        if let longer = known.first(where: { $0.hasPrefix(start) }) { return "did you mean `\(longer)`?" }
        if let nearest = nearest(to: word, among: known) { return "did you mean `\(nearest)`?" }
        return "use one of: " + known.prefix(100).map { "`\($0)`" }.joined(separator: ", ")
            + (known.count > 100 ? ", …" : "")
    }

    /// Returns the edit distance between two words, counting adjacent swaps as one edit. A result above `limit` may be
    /// inexact.
    static func distance(_ left: String, _ right: String, upTo limit: Int) -> Int {
        let shared = zip(left.unicodeScalars, right.unicodeScalars).prefix(while: ==).count
        let left = Array(left.unicodeScalars.dropFirst(shared).prefix(64))
        let right = Array(right.unicodeScalars.dropFirst(shared).prefix(64))
        var rows = [Array(0...right.count)]
        for (i, a) in left.enumerated() {
            var row = [i + 1]
            for (j, b) in right.enumerated() {
                var cost = min(row[j] + 1, rows[i][j + 1] + 1, rows[i][j] + (a == b ? 0 : 1))
                if i > 0, j > 0, a == right[j - 1], left[i - 1] == b { cost = min(cost, rows[i - 1][j - 1] + 1) }
                row.append(cost)
            }
            guard row.contains(where: { $0 <= limit }) else { return limit + 1 }
            rows.append(row)
        }
        return rows[left.count][right.count]
    }
}
