import Crypto
import Escaping
import Planning

/// The words of an application's settings that could be a database password.
struct PasswordCandidates {
    private static let maximumBytes = 128
    /// The most words that are tried against a salted hash, because each attempt takes thousands of rounds.
    private static let maximumSaltedAttempts = 500
    private static let backslash = UInt8(ascii: "\\")

    let words: Set<String>
    private let texts: [String]
    private var wordsByNativeHash: [String: String] = [:]

    init(in texts: [String]) {
        self.texts = texts
        words = Set(texts.flatMap(Self.split))
        for word in words { wordsByNativeHash[Self.nativeHash(of: word)] = word }
    }

    /// Returns the word that has an account's password hash, if there is one.
    func password(of user: String, hash: String) -> String? {
        guard let salted = SaltedPasswordHash(hex: hash) else { return wordsByNativeHash[hash] }
        let hints = ["pass", "pw", user.lowercased()]
        let lines: [String] = texts.filter { $0.containsBytes(user) }.flatMap { $0.splitBytes(at: "\n") }
        let likelyLines = lines.filter { line in hints.contains { line.lowercased().containsBytes($0) } }
        // A text without a line break is the value of an environment variable.
        let values = texts.filter { !$0.containsByte(of: "\n") }
        var seen: Set<String> = []
        let attempts = (likelyLines + values + lines).flatMap(Self.split).filter { seen.insert($0).inserted }
        return attempts.prefix(Self.maximumSaltedAttempts).first(where: salted.matches)
    }

    /// Splits a text in several ways, because a password may be quoted, follow `=` or be part of a URL.
    private static func split(_ text: String) -> [String] {
        var words = [text]
        words += literals(in: text, quote: UInt8(ascii: "'"), escapable: #"\'"#)
        words += literals(in: text, quote: UInt8(ascii: "\""), escapable: #"\"$@"#)
        for separators in ["'", "\"", " \t=", ":@/;&=", ":@/;&=?'\""] {
            words += text.splitBytes(atAnyOf: separators + "\r\n")
        }
        return words.filter { !$0.isEmpty && $0.utf8.count <= maximumBytes }
    }

    /// Returns the text between each two quotes, with the backslash escapes of PHP and Perl undone.
    private static func literals(in text: String, quote: UInt8, escapable: String) -> [String] {
        var literals: [String] = []
        var current: [UInt8] = []
        var isEscaped = false
        for byte in text.utf8 {
            if isEscaped {
                if !escapable.utf8.contains(byte) { current.append(backslash) }
                current.append(byte)
                isEscaped = false
            } else if byte == backslash {
                isEscaped = true
            } else if byte == quote {
                literals.append(String(decoding: current, as: UTF8.self))
                current = []
            } else {
                current.append(byte)
            }
        }
        return literals
    }

    /// Returns the hash that `mysql_native_password` stores.
    private static func nativeHash(of password: String) -> String {
        let once = Array(Insecure.SHA1.hash(data: Array(password.utf8)))
        let twice = Array(Insecure.SHA1.hash(data: once))
        return "*" + Planning.Digest.hex(twice).uppercased()
    }
}
