import Escaping

/// The `${trivet:NAME}` placeholder, which expands to `NAME` from the stack's `env` in any file that the stack reads.
/// It keeps passwords out of configuration files, where Compose does not expand variables.
package enum SecretPlaceholder {
    private static let start = "${trivet:"

    package static func text(for variable: String) -> String { start + variable + "}" }

    static func fill(_ text: String, with value: (_ variable: String) throws -> String) rethrows -> String {
        guard text.containsBytes(start) else { return text }
        let pieces = text.splitBytes(at: start, keepingEmpty: true)
        return try pieces.dropFirst().reduce(into: pieces[0]) { filled, piece in
            let name = piece.bytes(before: "}")
            guard Names.isVariable(name), let rest = piece.bytes(after: "}") else { return filled += start + piece }
            filled += try value(name) + rest
        }
    }
}
