import FoundationEssentials

package enum TextFile {
    /// Decodes a file for a parser, without its byte order mark. A file that is only copied or mounted stays bytes.
    package static func decode(_ bytes: [UInt8], named path: String) throws(FileRefusal) -> String {
        guard let text = String(bytes: bytes, encoding: .utf8) else {
            throw FileRefusal("`\(path)` is not UTF-8 text", "save it as UTF-8 instead of UTF-16 or Latin-1")
        }
        return text
    }
}
