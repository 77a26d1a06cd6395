/// Searches for a substring byte by byte. It uses the Knuth-Morris-Pratt algorithm, so the time stays linear even for
/// untrusted input.
package struct ByteSearch: Sendable {
    private let needle: [UInt8]
    /// For each prefix of the needle, the length of the longest shorter prefix that is also its suffix.
    private var fallbacks: [Int] = [0]

    package init(for text: String) {
        needle = Array(text.utf8)
        var matched = 0
        for byte in needle.dropFirst() {
            matched = advance(matched, by: byte)
            fallbacks.append(matched)
        }
    }

    /// The byte offsets of the first `limit` matches that do not overlap. An empty text matches nowhere.
    package func ranges(in bytes: some Sequence<UInt8>, limit: Int = .max) -> [Range<Int>] {
        // A generic loop is not specialised for callers in other modules, and would be many times slower.
        bytes.withContiguousStorageIfAvailable { unsafe scan($0.span, limit: limit) }
            ?? ranges(in: Array(bytes), limit: limit)
    }

    private func scan(_ bytes: Span<UInt8>, limit: Int) -> [Range<Int>] {
        guard !needle.isEmpty, limit > 0 else { return [] }
        var found: [Range<Int>] = []
        var matched = 0
        for index in bytes.indices {
            matched = advance(matched, by: bytes[index])
            guard matched == needle.count else { continue }
            found.append(index + 1 - matched..<index + 1)
            if found.count == limit { break }
            matched = 0
        }
        return found
    }

    private func advance(_ matched: Int, by byte: UInt8) -> Int {
        var matched = matched
        while matched > 0, needle[matched] != byte { matched = fallbacks[matched - 1] }
        return needle[matched] == byte ? matched + 1 : 0
    }
}
