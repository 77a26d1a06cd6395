/// The format in which backups and secrets store a file, and from which the names of configs are hashed. It must never
/// change. UTF-8 is stored as it is, and other content as a prefix followed by one code point per byte.
package enum StoredFile {
    private static let prefix = "\u{0}bytes\u{0}"

    package static func encode(_ bytes: [UInt8]) -> String {
        if !bytes.starts(with: prefix.utf8), let text = String(validating: bytes, as: UTF8.self) { return text }
        return prefix + String(decoding: bytes.map { UInt32($0) }, as: UTF32.self)
    }

    package static func decode(_ stored: String) -> [UInt8] {
        guard stored.utf8.starts(with: prefix.utf8) else { return Array(stored.utf8) }
        return stored.unicodeScalars.dropFirst(prefix.utf8.count).map { UInt8(truncatingIfNeeded: $0.value) }
    }
}
