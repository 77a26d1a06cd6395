import Escaping
import Estate
import FoundationEssentials

/// Expands `${variable}` and helpers such as `${password:32}` in a Dokploy template. Unknown references are left
/// unchanged.
struct DokployTemplate {
    var variables: YAMLValue
    var faults: FaultList
    var host: () -> String
    var known: [String: VariableValue] = [:]
    var unknown: [String] = []

    /// Expands the variables and helpers in a string.
    ///
    /// - Parameter hide: returns the placeholder to insert instead of a secret value.
    mutating func fill(_ text: String, depth: Int = 0, hiding hide: (String) -> String = { $0 }) -> VariableValue {
        guard depth < 10 else { return VariableValue(text: text, isSecret: false) }
        let pieces = text.splitBytes(at: "${", keepingEmpty: true)
        var filled = VariableValue(text: pieces[0], isSecret: false)
        for piece in pieces.dropFirst() where faults.spend(1, of: .values, at: nil) {
            guard let rest = piece.bytes(after: "}"), let value = value(of: piece.bytes(before: "}"), depth: depth)
            else {
                filled.text += "${" + piece
                continue
            }
            guard faults.spend(value.text.utf8.count, of: .bytes, at: nil) else { break }
            filled.text += (value.isSecret ? hide(value.text) : value.text) + rest
            filled.isSecret = filled.isSecret || value.isSecret
        }
        return filled
    }

    private mutating func value(of name: String, depth: Int) -> VariableValue? {
        if known[name] == nil, let own = variables[name]?.text {
            // Remove the variable before expanding its value, so that `password = "${password}"` calls Dokploy's
            // built-in generator instead of referring to itself.
            variables[name] = nil
            known[name] = fill(own, depth: depth + 1)
        }
        if let value = known[name] { return value }
        return helper(name).flatMap { faults.spend(1, of: .additions, at: nil) ? $0 : nil }
    }

    private mutating func helper(_ call: String) -> VariableValue? {
        let words = call.split(separator: ":")
        let length = words.dropFirst().first.flatMap { Int($0) }
        switch words.first {
        case "domain": return VariableValue(text: host(), isSecret: false)
        case "email": return VariableValue(text: "admin@\(host())", isSecret: false)
        case "username": return VariableValue(text: Passwords.name(), isSecret: false)
        case "randomPort": return VariableValue(text: "\(Int.random(in: 21000...29999))", isSecret: false)
        case "uuid": return VariableValue(text: UUID().uuidString.lowercased(), isSecret: true)
        case "password": return VariableValue(text: Passwords.make(length ?? 16).lowercased(), isSecret: true)
        case "base64": return VariableValue(text: Passwords.base64(bytes: length ?? 32), isSecret: true)
        case "hash": return VariableValue(text: Passwords.hex(length ?? 8), isSecret: true)
        case "jwt":
            if words.count == 1 { return VariableValue(text: Passwords.hex(64), isSecret: true) }
            if length == nil { unknown.append(call) }
            return length.map { VariableValue(text: Passwords.hex(max(1, min($0, 512)) * 2), isSecret: true) }
        default: return nil
        }
    }
}
