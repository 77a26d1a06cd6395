import Escaping

/// A character that an editor shows as an ordinary space or not at all. It usually comes from copying a web page.
struct InvisibleCharacter {
    private static let names: [UInt32: String] = [
        0x0d: "a carriage return without a line feed", 0x85: "a next-line character", 0xa0: "a no-break space",
        0xad: "a soft hyphen", 0x200b: "a zero-width space", 0x200c: "a zero-width non-joiner",
        0x200d: "a zero-width joiner", 0x200e: "a left-to-right mark", 0x200f: "a right-to-left mark",
        0x2028: "a line separator", 0x2029: "a paragraph separator", 0x202f: "a narrow no-break space",
        0x2060: "a word joiner", 0x3000: "an ideographic space", 0xfeff: "a byte order mark",
    ]
    private static let yamlLineBreaks: Set<UInt32> = [0x0d, 0x85, 0x2028, 0x2029]
    private static let maximumCount = 50

    let scalar: Unicode.Scalar
    let position: Position
    /// Whether it is a space or line break inside quotes, where it is probably meant.
    let seemsIntended: Bool

    var name: String {
        let digits = Digits.padded(scalar.value, to: 4, radix: 16).uppercased()
        let kind = scalar.properties.isWhitespace ? "a special space" : "an invisible character"
        return "\(Self.names[scalar.value] ?? kind) (U+\(digits))"
    }

    var remedy: String {
        if Self.yamlLineBreaks.contains(scalar.value) { return "save the file with LF or CRLF line endings" }
        return scalar.properties.isWhitespace ? "replace it with an ordinary space" : "remove it"
    }

    /// Returns the first invisible character of each line of a YAML or env file, ignoring comments.
    static func find(in text: String, file: String, isYAML: Bool) -> [InvisibleCharacter] {
        guard text.utf8.contains(where: { $0 >= 0x80 || $0 == 0x0d }) else { return [] }
        var rest = text.unicodeScalars[...]
        var found: [InvisibleCharacter] = []
        var position = Position(line: 1, column: 0)
        position.file = file
        var line = LineState()
        while found.count < maximumCount, let scalar = rest.popFirst() {
            let isReturn = scalar == "\r"
            if isReturn, rest.isEmpty || rest.first == "\n" { continue }
            position.column += 1
            // A carriage return ends a line of YAML. In an env file, it does not even end a comment.
            let isSuspect = isReturn ? !isYAML : !line.isComment && isInvisible(scalar, after: line.previous)
            if isSuspect, found.last?.position.line != position.line {
                let seemsIntended = line.quote != nil && scalar.properties.isWhitespace
                found.append(InvisibleCharacter(scalar: scalar, position: position, seemsIntended: seemsIntended))
            }
            line.read(scalar)
            if scalar == "\n" || isYAML && yamlLineBreaks.contains(scalar.value) {
                position.line += 1
                position.column = 0
                line = LineState()
            }
        }
        return found
    }

    private static func isInvisible(_ scalar: Unicode.Scalar, after previous: Unicode.Scalar) -> Bool {
        guard !scalar.isASCII else { return false }
        // Joiners and direction marks are a normal part of emoji and of many scripts.
        return scalar.properties.isWhitespace || previous.isASCII && scalar.properties.generalCategory == .format
    }

    /// Follows quotes and comments within one line. It also works on a file that cannot be parsed.
    private struct LineState {
        var previous: Unicode.Scalar = " "
        var quote: Unicode.Scalar?
        var isComment = false

        mutating func read(_ scalar: Unicode.Scalar) {
            defer { previous = scalar }
            guard !isComment else { return }
            if quote != nil {
                if scalar == quote, previous != "\\" { quote = nil }
            } else if scalar == "#" {
                isComment = previous == " " || previous == "\t"
            } else if scalar == "\"" || scalar == "'", " \t=[{,".unicodeScalars.contains(previous) {
                quote = scalar
            }
        }
    }
}

extension FaultList {
    /// Finds the invisible characters of this list's file, so that errors on their lines can name them.
    ///
    /// - Returns: the characters that seem to be accidents.
    func findInvisibleCharacters(in text: String, isYAML: Bool) -> [InvisibleCharacter] {
        let found = InvisibleCharacter.find(in: text, file: file, isYAML: isYAML)
        invisibleCharacters += found
        return found.filter { !$0.seemsIntended }
    }

    func warn(about characters: [InvisibleCharacter]) {
        for character in characters {
            warn("this line has \(character.name): \(character.remedy)", path: "", at: character.position)
        }
    }

    /// Returns the remedy for an error, preceded by the name of an invisible character on the error's line.
    func namingInvisibleCharacter(_ remedy: String, at position: Position?) -> String {
        guard let position else { return remedy }
        let path: String = position.file ?? file
        let found = invisibleCharacters.first { $0.position.line == position.line && $0.position.file == path }
        guard let found, remedy != found.remedy else { return remedy }
        return "column \(found.position.column) has \(found.name), which may be the cause; \(remedy)"
    }
}
