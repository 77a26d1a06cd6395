import Escaping
import Estate
import FoundationEssentials

/// Recognises secret variables by their names, and generates random values for them.
package enum Passwords {
    private static let ownSecrets: Set<String> = ["SECRET", "SALT", "SEED", "PASSPHRASE", "SECRETKEY", "JWTSECRET"]
    /// Words that mark a key or token as one that the application itself defines.
    private static let ownPurposes: Set<String> = [
        "ENCRYPTION", "ENC", "CRYPTO", "JWT", "MASTER", "ADMIN", "SESSION", "SIGNING", "COOKIE", "FERNET",
    ]
    /// Words in a variable's name that indicate a credential issued by a third party, which cannot be generated.
    private static let vendors: Set<String> = [
        "SMTP", "MAIL", "EMAIL", "MAILER", "IMAP", "GOOGLE", "GITHUB", "STRIPE", "SLACK", "DISCORD", "VPN", "OPENVPN",
        "CAPTCHA", "RECAPTCHA", "HCAPTCHA", "TURNSTILE", "MAILGUN", "SENDGRID", "TWILIO", "TELEGRAM", "TWITTER",
        "FACEBOOK",
        "AZURE", "CLOUDFLARE", "OPENAI", "PAYPAL", "DROPBOX", "SPOTIFY", "LICENSE", "RELAY", "RELAYHOST",
    ]
    private static let storage: Set<String> = ["AWS", "S3", "BUCKET", "SPACES", "R2", "B2"]
    /// Words that indicate a credential of another program, which may run inside or outside the stack.
    private static let clients: Set<String> = [
        "LDAP", "CLIENT", "CONSUMER", "API", "ACCESS", "OAUTH", "OAUTH2", "OIDC", "GITLAB", "WEBHOOK", "PROXY",
    ]
    private static let databases: Set<String> = [
        "DB", "DATABASE", "MYSQL", "MARIADB", "POSTGRES", "POSTGRESQL", "PG", "PGPASSWORD", "REDIS", "MONGO", "DBUSER",
        "DBNAME", "DBPASS",
    ]

    static func words(_ variable: String) -> [String] { variable.uppercased().splitBytes(atAnyOf: "_.-") }

    private static func has(_ variable: String, anyOf wanted: Set<String>) -> Bool {
        !wanted.isDisjoint(with: words(variable))
    }

    static func isOfVendor(_ variable: String) -> Bool { has(variable, anyOf: vendors) }
    static func isOfRoot(_ variable: String) -> Bool { has(variable, anyOf: ["ROOT"]) }
    static func isOfStorage(_ variable: String) -> Bool { has(variable, anyOf: storage) }
    static func isOfDatabase(_ variable: String) -> Bool { has(variable, anyOf: databases) }

    static func isHost(_ variable: String) -> Bool {
        ["HOST", "HOSTNAME", "SERVER", "ADDR"].contains { variable.uppercased().hasByteSuffix($0) }
    }

    static func isOutsideHost(_ host: String) -> Bool {
        host.containsBytes(".") && !host.containsBytes("127.0.0.1") && !host.containsBytes("0.0.0.0")
    }

    package static func isPassword(_ variable: String) -> Bool {
        guard variable != "PWD", let last = words(variable).last else { return false }
        return ["PASS", "PW", "PWD"].contains(last)
            || ["PASSWORD", "PASSWD", "DBPASS"].contains { last.hasByteSuffix($0) }
    }

    package static func isSecret(_ variable: String) -> Bool {
        let last = words(variable).last ?? ""
        let isKey = last == "KEY" || last == "TOKEN" || (last == "BASE" && has(variable, anyOf: ["KEY"]))
        return (isKey || isPassword(variable) || ownSecrets.contains(last))
            && !has(variable, anyOf: ["ALLOW", "DISABLE", "ENABLE", "PUBLIC", "RANDOM"])
    }

    /// Whether a variable holds a password if its value equals one. An S3 access key is the name of a user.
    static func mayHoldSecret(_ variable: String) -> Bool {
        if variable.hasByteSuffix("ACCESS_KEY"), !has(variable, anyOf: ["SECRET"]) { return false }
        return isSecret(variable) || variable.hasByteSuffix("_AUTH") || has(variable, anyOf: ["PASSWORD"])
    }

    static func mayBeForeign(_ variable: String) -> Bool { isSecret(variable) && !canBeGenerated(variable) }

    /// Whether a variable is a secret for which any random value of the right form works.
    static func canBeGenerated(_ variable: String) -> Bool {
        guard isSecret(variable), !isOfVendor(variable), !isOfStorage(variable) else { return false }
        // Rails's master key decrypts a file in the image.
        guard variable != "RAILS_MASTER_KEY", !has(variable, anyOf: ["PRIVATE", "HASHED"]) else { return false }
        // The password of an application's own web interface may be named after its API, as Pi-hole's is.
        let isOfInterface = has(variable, anyOf: ["WEBSERVER", "WEBUI"]) && has(variable, anyOf: ["API"])
        if isOfInterface, isPassword(variable) { return true }
        if has(variable, anyOf: clients), !has(variable, anyOf: ["JWT", "SALT", "ROOT", "BASE", "DB"]) { return false }
        return variable == "APP_KEY" || isPassword(variable) || has(variable, anyOf: ownSecrets)
            || has(variable, anyOf: ownPurposes)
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
