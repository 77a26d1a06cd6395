package import Estate
package import Planning

/// A certificate that a system needs on a host. Its subject is the system's name, such as `CN=agent`, and determines
/// its permissions.
/// See docs/internals/security.md, "Certificates".
package struct CertificateRequest: Sendable {
    /// DNS names.
    package var names: [String]
    package var addresses: [String]
    /// Whether the certificate is also valid for TLS client authentication.
    package var isClient: Bool
    package var path: String
    package var keyPath: String
    /// The Unix group that may read the key, in addition to root.
    package var group: String
    /// Whether the system has an authority of its own, because its engine accepts any certificate of an authority that
    /// it trusts.
    package var hasOwnAuthority = false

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

/// The certificates and derived secrets that the estate's certificate authority generates for a plan.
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

    /// The estate's permanent UUID, which also identifies its Ceph cluster.
    package var identity: String
    /// The CA certificates that hosts trust, in PEM. There are two while the certificate authority is being replaced.
    package var authority: String
    /// The CA certificates in PEM of the systems that have an authority of their own.
    package var ownAuthorities: [SystemName: String] = [:]
    /// The issued certificates, by host and then by system.
    package var hosts: [String: [SystemName: Issued]]
    /// The shared secret that lets the registries on different hosts continue each other's uploads.
    package var uploads: SealedText
    /// The password that database routers use to monitor the database members.
    package var watch: Secret
    /// The secret from which the update webhook token and the heartbeat URLs are derived.
    package var console = Secret("")
    /// The secret from which the key that signs logins is derived. Until its first rotation, ``console`` is used.
    package var logins: Secret?
    /// The password of the backup repository.
    package var backup = Secret("")
    /// The private key that hosts use to log in to the backup server, in OpenSSH format.
    package var backupLogin = Secret("")
    /// The Cloudflare Tunnel's secrets in base64, newest first.
    package var tunnel: [Secret] = []

    package init(
        identity: String,
        authority: String,
        hosts: [String: [SystemName: Issued]],
        uploads: SealedText,
        watch: Secret
    ) {
        self.identity = identity
        self.authority = authority
        self.hosts = hosts
        self.uploads = uploads
        self.watch = watch
    }
}
