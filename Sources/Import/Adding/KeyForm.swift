import Escaping

/// The length and alphabet that an application expects of a generated secret.
enum KeyForm: Equatable {
    case password
    /// A password for an application that insists on all character classes.
    case complexPassword
    /// A key of which nothing else is known. Rails, Phoenix and Outline all accept 64 hex digits.
    case key
    case hex(digits: Int)
    case base64(bytes: Int)
    case laravel

    /// Derives the form from a variable's name, its example value and the comment that describes it.
    init(_ example: Credential, comment: String = "") {
        let words = Passwords.words(example.name)
        let value = example.value
        let isHex = value.utf8.count >= 32 && value.allSatisfy(\.isHexDigit)
        let isCipherKey = words.contains { ["ENC", "ENCRYPTION", "CRYPTO"].contains($0) }
        if Passwords.isPassword(example.name) {
            let isComplex = value.containsByte(of: "!@#%&*") && value.contains(where: \.isUppercase)
            self = isComplex ? .complexPassword : .password
        } else if words.last == "BASE" {
            self = .key
        } else if value.hasBytePrefix("base64:") || comment.containsBytes("base64:") {
            self = .laravel
        } else if let asked = Self.requested(by: "\(comment) \(value)", isCipherKey: isCipherKey) {
            self = asked
        } else if words == ["APP", "KEY"] {
            self = .laravel
        } else if words.contains("FERNET") || (value.utf8.count == 44 && value.hasByteSuffix("=")) {
            self = .base64(bytes: 32)
        } else if isHex || (isCipherKey && value.utf8.count == 32) {
            self = .hex(digits: value.utf8.count)
        } else {
            self = words.last == "KEY" || value.utf8.count > 32 ? .key : .password
        }
    }

    /// Reads instructions such as `openssl rand -hex 32` or "exactly 32 characters".
    private static func requested(by text: String, isCipherKey: Bool) -> KeyForm? {
        let words: [String] = text.lowercased().split { !$0.isLetter && !$0.isNumber }.map { String($0) }
        var described: KeyForm?
        for (index, word) in words.enumerated() {
            guard let count = Int(word), (16...512).contains(count) else { continue }
            let command = words[..<index].suffix(2).joined(separator: " ")
            if command == "rand hex" { return .hex(digits: count * 2) }
            if command == "rand base64" { return .base64(bytes: count) }
            guard words.dropFirst(index + 1).prefix(2).contains(where: { $0.hasBytePrefix("char") }) else { continue }
            let isMinimum = words.contains { ["least", "min", "minimum"].contains($0) }
            described = isMinimum && !isCipherKey && count <= 64 ? KeyForm.key : KeyForm.hex(digits: count)
        }
        return described
    }

    /// Whether the application may refuse a secret of any other form.
    var isStrict: Bool { self != .password && self != .key }

    func generate() -> String {
        switch self {
        case .password: Passwords.make()
        case .complexPassword: Passwords.make() + "-aA1"
        case .key: Passwords.hex(64)
        case .hex(let digits): Passwords.hex(digits)
        case .base64(let bytes): Passwords.base64(bytes: bytes)
        case .laravel: "base64:" + Passwords.base64(bytes: 32)
        }
    }

    /// Returns the comments above and beside each variable of an env or Compose file.
    static func comments(in text: String) -> [String: String] {
        var comments: [String: String] = [:]
        var above = ""
        for line in text.splitBytes(at: "\n", keepingEmpty: true) {
            above += " " + (line.bytes(after: "#") ?? "")
            let name = line.splitBytes(atAnyOf: " \t\r-=:'\"").first { $0 != "export" } ?? ""
            guard !name.hasBytePrefix("#") else { continue }
            if above != " " { comments[name] = String(above.suffix(500)) }
            above = ""
        }
        return comments
    }
}
