import Escaping

/// Swarm runs `{{…}}` in a service's environment as a template; Compose leaves it to the program.
enum SwarmTemplate {
    private static let values = [".Service.", ".Node.", ".Task."]
    private static let blocks = ["if", "with", "range"]

    private static let braces = #"{{"{{"}}"#

    /// Returns the template that gives `text`. An action that asks for Swarm's values stays an action.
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

    /// - Parameter depth: the number of Swarm's blocks that are open.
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

    /// Whether two pieces are the halves of `{{"{{"}}`, which somebody has written by hand.
    private static func isEscape(_ piece: String, _ next: String) -> Bool {
        let quote = piece.utf8.filter { $0 != UInt8(ascii: " ") }
        return quote.count == 1 && "\"`".utf8.contains(quote[0])
            && next.utf8.lazy.filter { $0 != UInt8(ascii: " ") }.starts(with: quote + "}}".utf8)
    }
}
