import Planning

/// A validated lab name, which is safe to use as a directory name.
package struct LabName: Sendable, Hashable, Codable, CustomStringConvertible {
    package let text: String
    package var description: String { text }

    /// - Throws: ``Failure`` unless the text is 1 to 32 lower-case letters, digits and dashes that begin with a letter.
    package init(_ text: String) throws {
        let fits = (1...32).contains(text.utf8.count) && text.utf8.allSatisfy(Self.allows)
        guard fits, text.first?.isLetter == true, text != Self.taken else {
            throw Failure(
                .invalid,
                "`\(text)` is not a valid lab name",
                next:
                    "use 1 to 32 lower-case letters, digits and dashes, beginning with a letter, and not `\(Self.taken)`"
            )
        }
        self.text = text
    }

    package init(from decoder: any Decoder) throws { try self.init(String(from: decoder)) }

    package func encode(to encoder: any Encoder) throws { try text.encode(to: encoder) }

    /// A reserved name, because the directory of base systems is next to the labs' directories.
    private static let taken = "base"

    private static func allows(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"): true
        default: false
        }
    }
}
