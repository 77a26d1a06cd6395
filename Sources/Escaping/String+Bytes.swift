/// Byte-wise string operations, for text that other programs will parse.
///
/// Swift's own methods compare `Character`s, so they miss a quote that is followed by a combining accent, or a slash
/// after U+0600. Shells, MariaDB and the kernel still see those characters. The `escaping` check script enforces the
/// use of these methods for such text.
extension StringProtocol {
    package func hasBytePrefix(_ prefix: String) -> Bool {
        let bytes = String(self).utf8
        // Paths often start alike, so comparing the prefix's last byte first rejects most mismatches early.
        return bytes.prefix(prefix.utf8.count).last == prefix.utf8.last && bytes.starts(with: prefix.utf8)
    }

    package func hasByteSuffix(_ suffix: String) -> Bool {
        String(self).utf8.suffix(suffix.utf8.count).elementsEqual(suffix.utf8)
    }

    package func containsBytes(_ text: String) -> Bool { firstByteRange(of: text) != nil }

    /// Whether the string contains any of the given ASCII characters.
    package func containsByte(of characters: String) -> Bool {
        String(self).utf8.contains(where: ASCIISet(characters).contains)
    }

    package func trimmingBytePrefix(_ prefix: String) -> String {
        hasBytePrefix(prefix)
            ? String(decoding: String(self).utf8.dropFirst(prefix.utf8.count), as: UTF8.self) : String(self)
    }

    /// The text before the first separator, or the whole text if there is none.
    package func bytes(before separator: String) -> String {
        guard let range = firstByteRange(of: separator) else { return String(self) }
        return String(decoding: String(self).utf8.prefix(range.lowerBound), as: UTF8.self)
    }

    /// The text after the first separator, or nil if there is none.
    package func bytes(after separator: String) -> String? {
        firstByteRange(of: separator).map {
            String(decoding: String(self).utf8.dropFirst($0.upperBound), as: UTF8.self)
        }
    }

    package func splitBytes(at separator: String, maxSplits: Int = .max, keepingEmpty: Bool = false) -> [String] {
        let bytes = Array(String(self).utf8)
        var parts: [String] = []
        var start = 0
        for range in ByteSearch(for: separator).ranges(in: bytes, limit: maxSplits) + [bytes.count..<bytes.count] {
            if keepingEmpty || start < range.lowerBound {
                parts.append(String(decoding: bytes[start..<range.lowerBound], as: UTF8.self))
            }
            start = range.upperBound
        }
        return parts
    }

    /// Splits the string at any of the given ASCII characters and omits empty parts.
    package func splitBytes(atAnyOf characters: String) -> [String] {
        Array(String(self).utf8).split(whereSeparator: ASCIISet(characters).contains).map {
            String(decoding: $0, as: UTF8.self)
        }
    }

    package func replacingBytes(_ old: String, with new: String) -> String {
        splitBytes(at: old, keepingEmpty: true).joined(separator: new)
    }

    private func firstByteRange(of text: String) -> Range<Int>? {
        ByteSearch(for: text).ranges(in: utf8, limit: 1).first
    }
}

private struct ASCIISet {
    private let bits: UInt128

    init(_ characters: String) { bits = characters.utf8.reduce(0) { bits, byte in bits | 1 << byte } }

    func contains(_ byte: UInt8) -> Bool { bits >> byte & 1 == 1 }
}
