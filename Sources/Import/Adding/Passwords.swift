import Estate
import FoundationEssentials

/// Recognises secret variables by their names, and generates random values for them.
enum Passwords {
    private static let own = ["PASSWORD", "PASSWD", "PASS", "PW", "PWD", "SECRET", "SALT", "SEED", "PASSPHRASE"]
    /// Words in a variable's name that indicate a credential issued by a third party, which cannot be generated.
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

    /// Whether a variable is a secret for which any random value works.
    static func canBeGenerated(_ variable: String) -> Bool {
        isSecret(variable) && words(variable).contains(where: (own + ["ENCRYPTION", "JWT"]).contains)
            && !words(variable).contains(where: foreign.contains)
    }

    /// Generates a random string. By default it is alphanumeric, so it needs no escaping in URLs or commands.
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
