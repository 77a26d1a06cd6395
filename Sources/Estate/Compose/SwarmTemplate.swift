import Escaping

/// Escapes `{{…}}` in environment variables, which Swarm evaluates as a Go template but Compose passes through.
enum SwarmTemplate {
    private static let values = [".Service.", ".Node.", ".Task."]
    private static let blocks = ["if", "with", "range"]

    private static let braces = #"{{"{{"}}"#

    /// Returns a Go template that evaluates to `text`. Actions that use Swarm's `.Service`, `.Node` or `.Task` are left
    /// unescaped.
    static func literal(_ text: String) -> String {
        guard text.containsBytes("{{") else { return text }
        let pieces = text.splitBytes(at: "{{", keepingEmpty: true)
        var output = pieces[0]
        var rest = pieces.dropFirst()
        var depth = 0
        while let piece = rest.popFirst() {
            if let next = rest.first, isEscape(piece, next) {
                output += "{{" + piece + "{{" + rest.removeFirst()
            } else {
                output += (startsWithAction(piece, depth: &depth) ? "{{" : braces) + piece
            }
        }
        return output
    }

    /// Whether the text after a `{{` is a template action that is meant for Swarm.
    ///
    /// - Parameter depth: the number of open `if`, `with` and `range` blocks.
    private static func startsWithAction(_ piece: String, depth: inout Int) -> Bool {
        guard piece.containsBytes("}}") else { return false }
        let action = piece.bytes(before: "}}")
        let word = String(action.drop { $0 == "-" || $0 == " " }.prefix { $0.isLetter })
        let isSwarms = values.contains(where: action.containsBytes)
        guard isSwarms || depth > 0 && ["else", "end"].contains(word) else { return false }
        if isSwarms, blocks.contains(word) { depth += 1 }
        if word == "end" { depth -= 1 }
        return true
    }

    /// Whether two adjacent pieces form `{{"{{"}}`, which means that the user has already escaped the braces.
    private static func isEscape(_ piece: String, _ next: String) -> Bool {
        let quote = piece.utf8.filter { $0 != UInt8(ascii: " ") }
        return quote.count == 1 && "\"`".utf8.contains(quote[0])
            && next.utf8.lazy.filter { $0 != UInt8(ascii: " ") }.starts(with: quote + "}}".utf8)
    }
}
