package import Estate
package import Planning

/// A certificate that a system wants on a host. Its subject is the system's name, `CN=agent`, and says what it may do.
/// See docs/internals/security.md, "Certificates".
package struct CertificateRequest: Sendable {
    /// DNS names.
    package var names: [String]
    package var addresses: [String]
    /// Whether it also logs in elsewhere by it.
    package var isClient: Bool
    package var path: String
    package var keyPath: String
    /// May read the key, besides root.
    package var group: String

    package init(
        names: [String],
        addresses: [String] = [],
        isClient: Bool = true,
        path: String,
        keyPath: String,
        group: String = "root"
    ) {
        self.names = names
        self.addresses = addresses
        self.isClient = isClient
        self.path = path
        self.keyPath = keyPath
        self.group = group
    }
}

/// What the estate's authority issues.
package struct Certificates: Sendable {
    package struct Issued: Sendable {
        package var note: String
        package var until: Int
        package var chain: String
        package var key: SealedText

        package init(note: String, until: Int, chain: String, key: SealedText) {
            self.note = note
            self.until = until
            self.chain = chain
            self.key = key
        }
    }

    /// The estate's for good, a UUID: Ceph's cluster is known by it.
    package var identity: String
    /// The certificates of the authorities that hosts trust, PEM; two while one replaces the other.
    package var authority: String
    /// By host and system.
    package var hosts: [String: [SystemName: Issued]]
    /// By which registries of several hosts know each other's uploads.
    package var uploads: SealedText
    /// By which routers log in to watch the members of the database.
    package var watch: Secret
    /// From which the addresses are made that jobs call.
    package var console: Secret
    /// The password of the repository that backups go to.
    package var backup: Secret
    /// The private key by which hosts log in where it lies, as OpenSSH writes it.
    package var backupLogin: Secret
    /// Of the tunnel to the Internet, in base64, the newest first.
    package var tunnel: [Secret]

    package init(
        identity: String,
        authority: String,
        hosts: [String: [SystemName: Issued]],
        uploads: SealedText,
        watch: Secret,
        console: Secret = Secret(""),
        backup: Secret = Secret(""),
        backupLogin: Secret = Secret(""),
        tunnel: [Secret] = []
    ) {
        self.identity = identity
        self.authority = authority
        self.hosts = hosts
        self.uploads = uploads
        self.watch = watch
        self.console = console
        self.backup = backup
        self.backupLogin = backupLogin
        self.tunnel = tunnel
    }
}
