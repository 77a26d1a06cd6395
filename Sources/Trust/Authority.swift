import Crypto
package import Estate
import FoundationEssentials
import Hosts
import Planning
import Platform
import SwiftASN1
package import Systems
import X509

/// The estate's private certificate authority (CA). Its certificate is stored in the estate's directory, and its key in
/// the encrypted secrets.
package struct Authority: Sendable {
    private static let secret = SecretStore.ownPrefix + "authority-key"
    /// The name of the secret that holds the new CA key during a rotation, until all hosts trust only that CA.
    private static let nextSecret = SecretStore.ownPrefix + "next-authority-key"
    private static let identitySecret = SecretStore.ownPrefix + "identity"
    private static let seedSecret = SecretStore.ownPrefix + "seed"
    private static let rotationsSecret = SecretStore.ownPrefix + "tunnel-rotations"
    private static let recoveriesSecret = SecretStore.ownPrefix + "recoveries"
    private static let day = 86400.0

    private let key: P256.Signing.PrivateKey
    private let nextKey: P256.Signing.PrivateKey?
    /// The CA certificates that hosts trust.
    private let trusted: [X509.Certificate]
    private let signer: X509.Certificate
    /// The estate's UUID, which stays the same when the CA is replaced.
    private let identity: String
    private let seed: Secret
    /// The number of times that the Cloudflare Tunnel's secret has been rotated.
    private let rotations: Int
    /// The number of times that Trivet 0.2.0 or older has recovered the estate, each time with a new backup password.
    private let recoveries: Int
    private let backupSecrets: BackupKeys.Stored
    /// The secret of the key that signs logins, or nil if that key has never been replaced.
    private let loginSecret: Secret?

    package static func path(in directory: String) -> String { "\(directory)/authority.pem" }

    /// Creates the certificate authority unless it already exists.
    ///
    /// - Returns: whether it was created.
    package static func create(estate: String, directory: String, store: SecretStore) async throws -> Bool {
        guard try await store.load()[secret] == nil else { return false }
        let key = P256.Signing.PrivateKey()
        try write([try root(for: estate, key: key)], in: directory)
        try await store.update { all in
            all[secret] = Secret(key.pemRepresentation)
            all[identitySecret] = Secret(UUID().uuidString.lowercased())
            all[seedSecret] = .random()
        }
        return true
    }

    /// Loads the certificate authority.
    ///
    /// - Throws: ``Failure`` if it has not been created yet, or if its files are missing or damaged.
    package init(directory: String, secrets: [String: Secret]) throws {
        let text = HostFile.text(Self.path(in: directory))
        if text == nil, secrets[Self.secret] != nil {
            throw Failure(
                .invalid,
                "authority.pem is missing, although its key is in secrets.yaml.age",
                next: "restore authority.pem from your version control"
            )
        }
        guard let key = secrets[Self.secret], let text else {
            throw Failure(
                .invalid,
                "the estate has no certificate authority yet",
                next: "run `trivet init` in \(directory)"
            )
        }
        do {
            self.key = try P256.Signing.PrivateKey(pemRepresentation: key.reveal())
            nextKey = try secrets[Self.nextSecret].map { try P256.Signing.PrivateKey(pemRepresentation: $0.reveal()) }
            trusted = try PEMDocument.parseMultiple(pemString: text).map { try X509.Certificate(pemDocument: $0) }
        } catch {
            throw Failure(
                .invalid,
                "authority.pem, or its key in secrets.yaml.age, is damaged",
                next: "restore authority.pem and secrets.yaml.age from your version control"
            )
        }
        let publicKey = X509.Certificate.PublicKey(self.key.publicKey)
        guard let signer = trusted.first(where: { $0.publicKey == publicKey }) else {
            throw Failure(
                .invalid,
                "authority.pem and the key in secrets.yaml.age belong to different certificate authorities",
                next: "restore authority.pem and secrets.yaml.age from the same revision in your version control"
            )
        }
        self.signer = signer
        let known = secrets[Self.identitySecret]
        identity = try known?.reveal() ?? LegacySecrets.identity(Self.pem(signer))
        // Use the stored seed, from which passwords are derived, only if the estate's UUID is stored too. A seed
        // without the UUID was never applied to the hosts, which still use the seed derived from the CA key.
        seed = known.flatMap { _ in secrets[Self.seedSecret] } ?? LegacySecrets.seed(self.key)
        rotations = Self.count(Self.rotationsSecret, secrets)
        recoveries = Self.count(Self.recoveriesSecret, secrets)
        backupSecrets = BackupKeys.Stored(secrets)
        loginSecret = secrets[LoginKey.secret]
    }

    /// Validates the certificate authority's files. Returns nil if they are valid, or if `trivet init` has not run yet.
    package static func fault(in directory: String, secrets: [String: Secret]) -> Fault? {
        guard secrets[secret] != nil else { return nil }
        do {
            _ = try Authority(directory: directory, secrets: secrets)
            return nil
        } catch {
            let failure = Failure.of(error, while: "reading the certificate authority")
            return Fault(file: "authority.pem", problem: failure.what, remedy: failure.next ?? "")
        }
    }

    /// Rotates the Cloudflare Tunnel's secret. `trivet apply` then sends it to Cloudflare and to the hosts.
    ///
    /// - Parameter step: 1 to rotate, or -1 to undo a rotation that has not been applied yet.
    package static func rotateTunnel(_ store: SecretStore, by step: Int) async throws {
        try await store.update { all in all[rotationsSecret] = Secret("\(max(0, count(rotationsSecret, all) + step))") }
    }

    private static func count(_ name: String, _ secrets: [String: Secret]) -> Int {
        secrets[name].flatMap { Int($0.reveal()) } ?? 0
    }

    private static func write(_ certificates: [X509.Certificate], in directory: String) throws {
        let text = try certificates.map(pem).joined()
        try Data(text.utf8).write(to: URL(filePath: path(in: directory)), options: .atomic)
    }

    private static func pem(_ certificate: X509.Certificate) throws -> String {
        try certificate.serializeAsPEM().pemString + "\n"
    }

    /// Creates a self-signed CA certificate. Its name includes a hash of the key, because engines that trust two CAs
    /// find the issuer by name.
    private static func root(for estate: String, key: P256.Signing.PrivateKey) throws -> X509.Certificate {
        let mark = Digest.hex(SHA256.hash(data: key.publicKey.rawRepresentation)).prefix(8)
        let name = try DistinguishedName {
            OrganizationName("Trivet")
            CommonName("\(estate) authority \(mark)")
        }
        return try X509.Certificate(
            version: .v3,
            serialNumber: .init(),
            publicKey: .init(key.publicKey),
            notValidBefore: .now - day,
            notValidAfter: .now + 3650 * day,
            issuer: name,
            subject: name,
            signatureAlgorithm: .ecdsaWithSHA256,
            extensions: X509.Certificate.Extensions {
                Critical(BasicConstraints.isCertificateAuthority(maxPathLength: 0))
                Critical(KeyUsage(keyCertSign: true, cRLSign: true))
            },
            issuerPrivateKey: .init(key)
        )
    }
}

extension Authority {
    /// The progress of the CA rotation.
    package var renewal: AuthorityRenewal {
        let next = nextKey.map { X509.Certificate.PublicKey($0.publicKey) }
        return AuthorityRenewal(
            isBegun: next.map { next in trusted.contains { $0.publicKey == next } } ?? false,
            isSigning: signer.publicKey == next,
            isAlone: trusted.count == 1
        )
    }

    /// Performs one step of the CA rotation in the local files. `trivet apply` then distributes the result to the
    /// hosts.
    package func perform(_ step: AuthorityRenewal.Step, estate: String, directory: String, store: SecretStore)
        async throws
    {
        switch step {
        case .trustNext:
            let next = nextKey ?? P256.Signing.PrivateKey()
            // Store the new CA key first, because its certificate is useless without it. Also store the estate's UUID
            // and password seed, because old estates (format 1) derive both from the CA that is being replaced.
            try await store.update { [identity, seed] in
                $0[Self.nextSecret] = Secret(next.pemRepresentation)
                $0[Self.identitySecret] = Secret(identity)
                $0[Self.seedSecret] = seed
            }
            try Self.write(trusted + [try Self.root(for: estate, key: next)], in: directory)
        case .signByNext: try await store.update { $0[Self.secret] = $0[Self.nextSecret] }
        case .distrustOld: try Self.write([signer], in: directory)
        case .finish: try await store.update { $0[Self.nextSecret] = nil }
        }
    }
}

extension Authority {
    /// Issues a new certificate and key on each host for each system that needs one.
    package func certificates(for estate: Estate) throws -> Certificates {
        let issued = try estate.hosts.map { host in
            let requests = AllSystems.all.compactMap { system in
                system.certificate(for: host, in: estate).map { (system.name, $0) }
            }
            let pairs = try requests.map { ($0, try issue($1, to: $0)) }
            return (host.name, Dictionary(pairs) { first, _ in first })
        }
        let backup = try backupKeys(of: estate.name).current
        var certificates = Certificates(
            identity: identity,
            authority: try trusted.map(Self.pem).joined(),
            hosts: Dictionary(issued) { first, _ in first },
            uploads: SealedText(secret: "secret of the registry", derived("trivet registry uploads")),
            watch: derived("trivet database watch")
        )
        certificates.console = derived("trivet console")
        certificates.logins = loginSecret
        certificates.backup = backup.password
        certificates.backupLogin = backup.login.privateText
        certificates.tunnel = (0...rotations).reversed().map { number in
            Secret(Data(derived("trivet tunnel \(number)").reveal().utf8).base64EncodedString())
        }
        certificates.ownAuthorities = try ownAuthorities(in: estate)
        return certificates
    }

    /// Returns the trusted certificates of each ``SystemAuthority``. During a rotation they include the next one.
    private func ownAuthorities(in estate: Estate) throws -> [SystemName: String] {
        let keys = [key] + (renewal.isSigning ? [] : [nextKey].compactMap(\.self))
        let systems = AllSystems.all.filter { system in
            estate.hosts.contains { system.certificate(for: $0, in: estate)?.hasOwnAuthority == true }
        }
        return try systems.reduce(into: [:]) { all, system in
            all[system.name] = try keys.map { try Self.pem(SystemAuthority(of: system.name, below: $0).certificate) }
                .joined()
        }
    }

    /// The credentials that hosts use for the backup repository and its server.
    package func backupKeys(of estate: String) throws -> BackupKeys {
        let original = BackupCredentials(
            password: derived("trivet backup \(recoveries)"),
            login: try SSHKey(of: derived("trivet backup login"), comment: "trivet-\(estate)")
        )
        return try BackupKeys(backupSecrets, original: original, estate: estate, identity: identity)
    }

    package struct HostKeys: Sendable {
        package var first: SSHKey
        package var lasting: SSHKey
    }

    /// Derives a server's two SSH host keys: one for provisioning, and a permanent one that is installed in the first
    /// session.
    package func hostKeys(nonce: String) throws -> HostKeys {
        try HostKeys(
            first: SSHKey(of: derived("trivet first host key \(nonce)"), comment: ""),
            lasting: SSHKey(of: derived("trivet host key \(nonce)"), comment: "")
        )
    }

    /// Returns a keyed hash of a registry login, for detecting changed credentials. Testing a guessed password against
    /// the hash requires the estate's secrets.
    package func digest(of login: RegistryLogin, password: Secret?) -> String {
        String(derived("registry login \(login.server) \(login.user):\(password?.reveal() ?? "")").reveal().prefix(16))
    }

    /// Derives a secret from the estate's seed with HMAC. The result is deterministic, survives a CA rotation, and does
    /// not reveal the seed.
    private func derived(_ purpose: String) -> Secret {
        Secret(KeyedHash.hex(of: purpose, key: LegacySecrets.bytes(of: seed)))
    }

    private func issue(_ request: CertificateRequest, to system: SystemName) throws -> Certificates.Issued {
        let leaf = P256.Signing.PrivateKey()
        let until = Date.now + 730 * Self.day
        let alternatives =
            request.names.map { GeneralName.dnsName($0) }
            + request.addresses.map { GeneralName.ipAddress(Self.octets($0)) }
        let own = request.hasOwnAuthority ? try SystemAuthority(of: system, below: key) : nil
        let signer = own?.certificate ?? signer
        let signed = try X509.Certificate(
            version: .v3,
            serialNumber: .init(),
            publicKey: .init(leaf.publicKey),
            notValidBefore: .now - Self.day,
            notValidAfter: until,
            issuer: signer.subject,
            subject: try DistinguishedName { CommonName(system.rawValue) },
            extensions: try X509.Certificate.Extensions {
                Critical(BasicConstraints.notCertificateAuthority)
                Critical(KeyUsage(digitalSignature: true))
                try ExtendedKeyUsage(request.isClient ? [.serverAuth, .clientAuth] : [.serverAuth])
                SubjectAlternativeNames(alternatives)
                if let own { own.keyIdentifier }
            },
            issuerPrivateKey: own?.key ?? .init(key)
        )
        let mark = Digest.sha256(try Self.pem(signer)).prefix(12)
        let names = (request.names + request.addresses).joined(separator: ",")
        return Certificates.Issued(
            note: "authority=\(mark) subject=\(system) names=\(names)",
            until: Int(until.timeIntervalSince1970),
            chain: try Self.pem(signed),
            key: SealedText(secret: "key of \(request.path)", Secret(leaf.pemRepresentation + "\n"))
        )
    }

    private static func octets(_ address: String) -> ASN1OctetString {
        ASN1OctetString(contentBytes: ArraySlice(address.split(separator: ".").compactMap { UInt8($0) }))
    }
}
