import Escaping

/// Recognises by its name a variable that may hold the address at which visitors reach the application.
struct AddressVariable {
    private static let urlNouns: Set<String> = ["URL", "URI", "ORIGIN", "ORIGINS", "SITEURL", "BASEURL"]
    private static let domainNouns: Set<String> = ["DOMAIN", "DOMAINS", "FQDN", "OVERWRITEHOST"]
    /// These words may also mean the address on which the application listens.
    private static let hostNouns: Set<String> = ["HOST", "HOSTS", "HOSTNAME"]
    private static let qualifiers: Set<String> = [
        "APP", "APPLICATION", "BASE", "ROOT", "PUBLIC", "EXTERNAL", "SITE", "WEB", "WEBAPP", "SERVER", "FRONTEND",
        "LOCAL", "NAME", "ALLOWED", "TRUSTED", "CSRF", "NEXT", "NEXTAUTH", "VIRTUAL",
    ]
    private static let publicEndings = ["ROOT_URL", "SITE_URL", "SITEURL", "PUBLIC_URL", "EXTERNAL_URL"]
    private static let foreignWords: Set<String> = [
        "DB", "DATABASE", "MYSQL", "POSTGRES", "REDIS", "SMTP", "MAIL", "EMAIL", "MAILER", "IMAP", "LDAP", "OIDC",
        "OAUTH", "OAUTH2", "SAML", "S3", "AWS", "MINIO", "PROXY", "INTERNAL", "BIND", "LISTEN", "HEALTH", "HEALTHCHECK",
    ]

    let holdsURL: Bool
    let isList: Bool
    let mayBeListenAddress: Bool
    /// Whether the name alone shows that the address is the application's own.
    let isOwn: Bool

    /// Returns nil if the variable holds no address, or that of another system.
    ///
    /// - Parameter application: the upper-case words in the application's name, which often prefix its variables.
    init?(_ name: String, application: Set<String>) {
        let upper = name.uppercased()
        let words = Set(upper.splitBytes(atAnyOf: "_.-"))
        let nouns = Self.urlNouns.union(Self.domainNouns).union(Self.hostNouns)
        let isCallback = words.contains("REDIRECT") || words.contains("CALLBACK")
        guard !words.isDisjoint(with: nouns), isCallback || words.isDisjoint(with: Self.foreignWords) else {
            return nil
        }
        holdsURL = !words.isDisjoint(with: Self.urlNouns) || upper == "DOMAIN" && application.contains("VAULTWARDEN")
        isList = !words.isDisjoint(with: ["HOSTS", "DOMAINS", "ORIGINS"])
        mayBeListenAddress = !words.isDisjoint(with: Self.hostNouns) && words.isDisjoint(with: Self.urlNouns)
        let hasPublicEnding = Self.publicEndings.contains { upper.hasByteSuffix($0) }
        // `URL_BASE` conventionally holds a path prefix.
        let isPath = upper.hasByteSuffix("_BASE") || upper.hasByteSuffix("_ROOT")
        let rest = words.subtracting(nouns).subtracting(Self.qualifiers)
        isOwn = hasPublicEnding || !isPath && rest.isSubset(of: application)
    }
}
