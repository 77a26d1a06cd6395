import Escaping

/// Reads a file relative to the estate's directory; nil when it is absent. Nothing here does input or output itself.
package struct FileSource: Sendable {
    /// A file that is no text comes as ``FileText`` writes it.
    package var read: @Sendable (String) throws -> String?

    package var isDirectory: @Sendable (String) -> Bool

    package init(
        _ read: @escaping @Sendable (String) throws -> String?,
        isDirectory: @escaping @Sendable (String) -> Bool = { _ in false }
    ) {
        self.read = read
        self.isDirectory = isDirectory
    }

    /// Files held in memory, by path.
    package init(_ files: [String: String]) {
        self.init({ files[$0] }) { path in path.isEmpty || files.keys.contains { $0.hasBytePrefix("\(path)/") } }
    }

    /// The same files, with others in front of them.
    package func below(_ files: [String: String]) -> FileSource {
        let own = FileSource(files)
        return FileSource {
            try files[$0] ?? read($0)
        } isDirectory: {
            isDirectory($0) || own.isDirectory($0)
        }
    }

    /// A file that must be text. Windows also saves it in UTF-16.
    package func text(_ path: String) throws -> String? {
        guard let content = try read(path), FileText.isBinary(content) else { return try read(path) }
        let bytes = FileText.bytes(of: content)
        let pairs = stride(from: 0, to: bytes.count - 1, by: 2).map { (UInt16(bytes[$0]), UInt16(bytes[$0 + 1])) }
        switch pairs.first {
        case (0xff, 0xfe)?: return String(decoding: pairs.dropFirst().map { $0 | $1 << 8 }, as: UTF16.self)
        case (0xfe, 0xff)?: return String(decoding: pairs.dropFirst().map { $0 << 8 | $1 }, as: UTF16.self)
        default: throw NotText()
        }
    }

    private struct NotText: Error, CustomStringConvertible {
        var description: String { "it is no text in UTF-8" }
    }
}

/// Any file as a text, so that it goes where texts go: one that is not UTF-8 is a mark and a letter for each of its bytes.
package enum FileText {
    private static let mark = "\u{0}bytes\u{0}"

    package static func isBinary(_ text: String) -> Bool { text.utf8.starts(with: mark.utf8) }

    package static func text(of bytes: [UInt8]) -> String {
        if let text = String(validating: bytes, as: UTF8.self), !isBinary(text) { return text }
        var letters = mark.unicodeScalars
        letters.append(contentsOf: bytes.lazy.map { Unicode.Scalar($0) })
        return String(letters)
    }

    package static func bytes(of text: String) -> [UInt8] {
        guard isBinary(text) else { return Array(text.utf8) }
        return text.unicodeScalars.dropFirst(mark.unicodeScalars.count).map { UInt8(truncatingIfNeeded: $0.value) }
    }
}
