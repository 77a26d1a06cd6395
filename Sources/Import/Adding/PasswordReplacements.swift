import Escaping

/// Records which variable takes the place of each published password, and finds those passwords inside other text.
///
/// A password such as `postgres` is often also the name of a user, a database or a host. It therefore matches only
/// where a password is expected.
struct PasswordReplacements {
    /// The number of passwords up to which every file is searched for each of them.
    static let maximum = 100
    private static let labels = ["password", "passwd", "pass", "pwd", "secret", "token", "key", "salt", "masterauth"]

    private(set) var variables: [Credential: String] = [:]
    /// The first replaced credential of each value.
    private(set) var owners: [String: Credential] = [:]

    mutating func add(_ credential: Credential, as variable: String) {
        variables[credential] = variable
        if credential.isLiteral, owners[credential.value] == nil { owners[credential.value] = credential }
    }

    /// Returns a variable's value with a ``VariableMark`` in place of each replaced password.
    func marking(_ entry: Credential) -> String {
        if let variable = variables[entry], entry.isLiteral { return VariableMark.text(for: variable) }
        guard !Passwords.isOfVendor(entry.name) else { return entry.value }
        guard let owner = owners[entry.value], let variable = variables[owner] else {
            return marking(text: entry.value)
        }
        // An outside service must not get the database's password just because both examples say `change-me`.
        let isForBundledStorage = Passwords.isOfStorage(entry.name) && owner.name.containsBytes("MINIO")
        let isCoincidence = Passwords.mayBeForeign(entry.name) && entry.isPlaceholder && !isForBundledStorage
        return Passwords.mayHoldSecret(entry.name) && !isCoincidence ? VariableMark.text(for: variable) : entry.value
    }

    /// Marks the replaced passwords in a URL, a command or a file.
    ///
    /// - Parameter argument: the preceding argument, if the text is part of a command in list form.
    func marking(text: String, after argument: String = "") -> String {
        var text = text
        for owner in owners.values.sorted(by: { $0.value.utf8.count > $1.value.utf8.count }) {
            let mark = VariableMark.text(for: variables[owner] ?? "")
            text = Self.substituting(owner.value, with: mark, in: text, after: argument)
            let encoded = Escape.url(owner.value)
            if encoded != owner.value { text = Self.substituting(encoded, with: mark, in: text, after: argument) }
        }
        return text
    }

    static func occurs(_ password: String, in text: String) -> Bool {
        [password, Escape.url(password)].contains { substituting($0, with: "", in: text, after: "") != text }
    }

    private static func substituting(_ old: String, with new: String, in text: String, after argument: String) -> String
    {
        guard text.containsBytes(old) else { return text }
        let bytes = Array(text.utf8)
        var output = Array("\(argument) ".utf8)
        let prefixLength = output.count
        var start = 0
        for range in ByteSearch(for: old).ranges(in: bytes) {
            output += bytes[start..<range.lowerBound]
            let before = String(decoding: output.suffix(120), as: UTF8.self)
            let line = before.splitBytes(at: "\n", keepingEmpty: true).last ?? ""
            let rest = String(decoding: bytes[range.upperBound...].prefix(80), as: UTF8.self)
            output += (isPassword(between: line.lowercased(), and: rest) ? new : old).utf8
            start = range.upperBound
        }
        output += bytes[start...]
        return String(decoding: output.dropFirst(prefixLength), as: UTF8.self)
    }

    private static func isPassword(between line: String, and rest: String) -> Bool {
        if let next = rest.utf8.first, next.isAlphanumeric || "-_./=:".utf8.contains(next) { return false }
        if rest.hasBytePrefix("@") {
            let host = rest.splitBytes(atAnyOf: "@:/? \n'\"").first ?? ""
            return line.hasByteSuffix(":") && !Passwords.isOutsideHost(host)
        }
        if line.hasByteSuffix("-p") { return true }
        let gaps = " \t=:>,[]('\"\\"
        guard let last = line.utf8.last, gaps.utf8.contains(last) else { return false }
        let words = line.splitBytes(atAnyOf: gaps)
        let word = words.last ?? ""
        let earlier = words.dropLast().last ?? ""
        if line.hasByteSuffix(":"), ["-u", "--user"].contains(earlier) { return true }
        if word == "by" { return words.contains("identified") }
        if ["-a", "-p", "auth"].contains(word) { return earlier != "mkdir" }
        let isUpstream = ["proxy_pass", "fastcgi_pass", "uwsgi_pass", "grpc_pass"].contains(word)
        let label = word.splitBytes(atAnyOf: "?&;").last ?? ""
        return !isUpstream && !Passwords.isOfVendor(label) && labels.contains { label.hasByteSuffix($0) }
    }
}
