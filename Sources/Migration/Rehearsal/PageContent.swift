import Escaping

/// Reduces a response body to the traits that two copies of a live site share.
struct PageContent {
    enum Encoding: String {
        case ascii = "ASCII"
        case utf8 = "UTF-8"
        case doubled = "UTF-8 encoded twice"
        case legacy = "not UTF-8"
    }

    /// Texts that reveal an error or source code on a page whose status is 200.
    private static let faultMarkers = [
        "<?php", "#!/usr/bin/", "Fatal error", "Parse error", "<b>Warning</b>", "Software error", "SQLSTATE[",
        "Traceback (most recent call last)", "<title>Index of /",
    ]

    let size: Int
    private(set) var encoding = Encoding.ascii
    private(set) var faults: [String] = []
    /// The distinct words, or nil for binary content. All words with digits count as one, which hides dates and IDs.
    private var words: Set<ArraySlice<UInt8>>?

    init(_ response: PageResponse) {
        let body = response.body
        size = body.count
        guard !body.contains(0) else { return }
        let text = String(decoding: body, as: UTF8.self)
        encoding = Self.encoding(of: body)
        faults = Self.faultMarkers.filter { text.containsBytes($0) }
        let isHTML = response.head.contentType?.containsBytes("html") == true
        let visible = isHTML ? Self.words(in: Self.withoutMarkup(text)) : []
        words = visible.isEmpty ? Self.words(in: text) : visible
    }

    /// Returns a value from 0 to 1: the share of common words, or the ratio of the sizes for binary content.
    func similarity(to other: PageContent) -> Double {
        guard let words, let others = other.words else {
            guard self.words == other.words else { return 0 }
            return Double(min(size, other.size)) / Double(max(size, other.size))
        }
        let all = words.union(others).count
        return all == 0 ? 1 : Double(words.intersection(others).count) / Double(all)
    }

    private static func words(in text: String) -> Set<ArraySlice<UInt8>> {
        let number: ArraySlice<UInt8> = [0x30]
        let all = Array(text.utf8).split { (byte: UInt8) in byte < 0x80 && !byte.isAlphanumeric }
        return Set(all.map { word in word.contains { (0x30...0x39).contains($0) } ? number : word })
    }

    /// Drops tags, scripts and styles, which are the same on a theme's real pages and on its error pages.
    private static func withoutMarkup(_ html: String) -> String {
        let pieces = html.splitBytes(at: "<", keepingEmpty: true)
        var texts = Array(pieces.prefix(1))
        var awaitedEnd: String?
        for piece in pieces.dropFirst() {
            let tag = piece.prefix(7).lowercased()
            if let end = awaitedEnd, !tag.hasBytePrefix(end) { continue }
            awaitedEnd = ["script", "style"].first { tag.hasBytePrefix($0) }.map { "/" + $0 }
            if awaitedEnd == nil { texts.append(piece.bytes(after: ">") ?? piece) }
        }
        return texts.joined(separator: " ")
    }

    private static func encoding(of body: [UInt8]) -> Encoding {
        // The size limit may have cut the last character in half.
        let end = body.lastIndex { $0 < 0x80 } ?? 0
        let whole = body[..<end]
        guard whole.contains(where: { $0 >= 0x80 }) else { return .ascii }
        guard String(validating: whole, as: UTF8.self) != nil else { return .legacy }
        let doubledAccent: [UInt8] = [0xc3, 0x83, 0xc2]
        return whole.firstRange(of: doubledAccent) == nil ? .utf8 : .doubled
    }
}
