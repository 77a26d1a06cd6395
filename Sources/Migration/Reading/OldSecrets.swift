import Escaping
import Import

/// Recognises secrets in an old server's settings by their names and shapes.
enum OldSecrets {
    static func isSecret(_ variable: String, _ value: String) -> Bool {
        let name = variable.uppercased()
        guard !["", "true", "false", "yes", "no", "0", "1"].contains(value.lowercased()), !name.hasSuffix("_FILE")
        else { return false }
        let login = value.bytes(after: "://")?.bytes(before: "/")
        return ["PASS", "PWD", "SECRET", "TOKEN", "KEY", "SALT"].contains { name.contains($0) }
            || login?.containsBytes("@") == true || Passwords.isPassword(name) || !tokens(inURL: value).isEmpty
    }

    /// Returns the parts of a URL that may grant access: secret parameters, and random segments such as a webhook's.
    static func tokens(inURL url: String) -> [String] {
        guard let rest = url.bytes(after: "://") else { return [] }
        let parameters = rest.splitBytes(atAnyOf: "?&").dropFirst().filter { Passwords.isSecret($0.bytes(before: "=")) }
        let segments = rest.splitBytes(atAnyOf: "/?&=").dropFirst().filter { segment in
            let isPlain = segment.utf8.allSatisfy { $0.isAlphanumeric || "-_:".utf8.contains($0) }
            return isPlain && segment.count >= 16 && segment.filter { $0.isNumber || $0.isUppercase }.count >= 5
        }
        return parameters.compactMap { $0.bytes(after: "=") } + segments
    }
}
