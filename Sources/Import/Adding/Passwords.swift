import Estate
import FoundationEssentials

/// Knows secrets by the names of their variables, and makes them.
enum Passwords {
    private static let own = ["PASSWORD", "PASSWD", "PASS", "PW", "PWD", "SECRET", "SALT", "SEED", "PASSPHRASE"]
    /// Somebody else gives these out.
    private static let foreign = [
        "SMTP", "MAIL", "EMAIL", "MAILER", "IMAP", "LDAP", "CLIENT", "API", "AWS", "S3", "ACCESS", "OAUTH", "OIDC",
        "GOOGLE", "GITHUB", "GITLAB", "STRIPE",
        "SLACK", "DISCORD", "WEBHOOK", "VPN", "PROXY", "CAPTCHA", "RECAPTCHA",
    ]

    private static func words(_ variable: String) -> [String] {
        variable.uppercased().split(separator: "_").map(String.init)
    }

    static func isSecret(_ variable: String) -> Bool {
        let words = words(variable)
        return (own + ["KEY", "TOKEN", "BASE"]).contains(words.last ?? "")
            && (words.last != "BASE" || words.contains("KEY"))
            && !words.contains(where: ["ALLOW", "DISABLE", "ENABLE", "PUBLIC", "RANDOM"].contains)
    }

    /// Whether any random text will do.
    static func canBeMade(_ variable: String) -> Bool {
        isSecret(variable) && words(variable).contains(where: (own + ["ENCRYPTION", "JWT"]).contains)
            && !words(variable).contains(where: foreign.contains)
    }

    /// Letters and digits, which need no quotes in an address or a command.
    static func make(
        _ length: Int = 32,
        of letters: String = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
    ) -> String {
        String((0..<max(1, min(length, 1024))).compactMap { _ in letters.randomElement() })
    }

    static func hex(_ length: Int) -> String { make(length, of: "0123456789abcdef") }
    static func name() -> String { make(12, of: "abcdefghijklmnopqrstuvwxyz") }
    static func base64(bytes: Int) -> String { Data(make(bytes).utf8).base64EncodedString() }
}
