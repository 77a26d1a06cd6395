/// Guesses what a misspelt word was meant to be.
package enum Spelling {
    /// The known word nearest to what was written, when it is near enough to be meant.
    package static func nearest(to word: String, among known: [String]) -> String? {
        let limit = max(1, min(3, word.prefix(9).count / 3 + 1))
        let word = word.prefix(64).lowercased()
        // A file with very many names and very many faults must not take their product in time.
        let candidates = known.lazy.filter { abs($0.utf8.count - word.utf8.count) <= 2 * limit }.prefix(100)
        return candidates.map { name in (name: name, distance: distance(word, name.lowercased(), upTo: limit)) }
            .min { $0.distance < $1.distance }.flatMap { $0.distance <= limit ? $0.name : nil }
    }

    /// `did you mean …?`, or all that could be written.
    package static func remedy(for word: String, among known: [String]) -> String {
        if word.unicodeScalars.contains(where: { $0.properties.isWhitespace && !$0.isASCII }) {
            return "write spaces before it: what stands there are no-break spaces, as they come from a page"
        }
        let start = "\(word)_"
        if let longer = known.first(where: { $0.hasPrefix(start) }) { return "did you mean `\(longer)`?" }
        if let nearest = nearest(to: word, among: known) { return "did you mean `\(nearest)`?" }
        return "known here: " + known.prefix(100).map { "`\($0)`" }.joined(separator: ", ")
            + (known.count > 100 ? ", …" : "")
    }

    /// Insertions, deletions, replacements and swaps of neighbours between two words. Any number above the limit means "too many".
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
