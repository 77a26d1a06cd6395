import Crypto
import FoundationEssentials
import Planning
import X509

/// The certificate authority of a single system. It is derived from the key of the estate's authority, so it needs no
/// storage and is replaced together with that key.
///
/// It uses Ed25519, whose signatures have no random part. Its certificate is therefore the same in every plan.
struct SystemAuthority {
    /// The years 2020 to 2099. The estate's authority expires in its place.
    private static let validity =
        Date(timeIntervalSince1970: 1_577_836_800)..<Date(timeIntervalSince1970: 4_102_444_800)

    let key: X509.Certificate.PrivateKey
    let certificate: X509.Certificate

    init(of system: SystemName, below parent: P256.Signing.PrivateKey) throws {
        let secret = HMAC<SHA256>.authenticationCode(
            for: Array("trivet authority of \(system)".utf8),
            using: SymmetricKey(data: parent.rawRepresentation)
        )
        let own = try Curve25519.Signing.PrivateKey(rawRepresentation: Array(secret))
        let mark = Digest.hex(SHA256.hash(data: own.publicKey.rawRepresentation)).prefix(8)
        let name = try DistinguishedName {
            OrganizationName("Trivet")
            CommonName("\(system) authority \(mark)")
        }
        let key = X509.Certificate.PrivateKey(own)
        self.key = key
        certificate = try X509.Certificate(
            version: .v3,
            serialNumber: .init(bytes: [1]),
            publicKey: key.publicKey,
            notValidBefore: Self.validity.lowerBound,
            notValidAfter: Self.validity.upperBound,
            issuer: name,
            subject: name,
            extensions: X509.Certificate.Extensions {
                Critical(BasicConstraints.isCertificateAuthority(maxPathLength: 0))
                Critical(KeyUsage(keyCertSign: true, cRLSign: true))
                SubjectKeyIdentifier(hash: key.publicKey)
            },
            issuerPrivateKey: key
        )
    }

    /// The reference to this authority's key, without which Python refuses a certificate.
    var keyIdentifier: AuthorityKeyIdentifier {
        AuthorityKeyIdentifier(keyIdentifier: SubjectKeyIdentifier(hash: key.publicKey).keyIdentifier)
    }
}
