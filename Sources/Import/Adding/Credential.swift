import Escaping

/// A named value in an application's files that may be a password or a key.
struct Credential: Hashable {
    var name: String
    var value: String

    private static let settings: Set<String> = [
        "", "true", "false", "yes", "no", "on", "off", "null", "none", "0", "1",
    ]
    private static let invitations = [
        "change", "replace", "example", "your", "random", "generate", "insecure", "xxx", "todo", "fixme", "fake", "<",
    ]

    /// Whether the value is the secret itself, rather than a switch, a path, an address, a hash or a reference.
    var isLiteral: Bool {
        let isReference = ["/", "./", "file:", "$", "{{"].contains { value.hasBytePrefix($0) }
        return Passwords.isSecret(name) && !Self.settings.contains(value.lowercased()) && !isReference
            && !value.containsBytes("://") && !VariableMark.occurs(in: value)
    }

    /// Whether a random value can take its place. That is not so for a signed token or a key in PEM format.
    var isReplaceable: Bool {
        isLiteral && Passwords.canBeGenerated(name) && !value.hasBytePrefix("eyJ") && !value.hasBytePrefix("-----")
    }

    /// Whether the value asks the reader to replace it, as `change-me` does.
    var isPlaceholder: Bool {
        let text = value.lowercased()
        return Self.invitations.contains { text.containsBytes($0) }
    }

    /// Whether the value looks like one from a manual, rather than one that an operator has chosen.
    var looksPublished: Bool {
        let text = value.lowercased()
        let isWord = value.utf8.count <= 12 && value.allSatisfy(\.isLowercase)
        return isPlaceholder || isWord
            || ["pass", "secret", "admin", "test", "1234", "horse battery"].contains { text.containsBytes($0) }
    }

    /// Finds the variables with a default, such as `${DB_PASSWORD:-secret}`, in the text of a Compose file.
    static func defaults(in text: String) -> [Credential] {
        let lines = text.splitBytes(at: "\n").filter { line in line.first(where: { !$0.isWhitespace }) != "#" }
        let code = lines.joined(separator: "\n").splitBytes(at: "$$").joined()
        return code.splitBytes(at: "${", keepingEmpty: true).dropFirst().compactMap { piece -> Credential? in
            let inside = piece.bytes(before: "}")
            let head = inside.bytes(before: "-")
            guard piece.containsBytes("}"), !head.containsByte(of: "?+"), let value = inside.bytes(after: "-") else {
                return nil
            }
            return Credential(name: head.bytes(before: ":"), value: value)
        }
    }

    /// Finds the passwords that a command defines, such as Redis's `--requirepass secret`.
    static func defined(by command: String) -> [Credential] {
        let words = command.splitBytes(atAnyOf: " \t\n'\"")
        var found: [Credential] = []
        for (index, word) in words.enumerated() where word.hasBytePrefix("--") {
            let option = word.bytes(before: "=").trimmingBytePrefix("--")
            let value: String = word.bytes(after: "=") ?? words.dropFirst(index + 1).first ?? ""
            guard !value.hasBytePrefix("-") else { continue }
            if option == "requirepass" { found.append(Credential(name: "REDIS_PASSWORD", value: value)) }
            if option.containsBytes("admin") { found.append(Credential(name: option, value: value)) }
        }
        return found
    }
}
