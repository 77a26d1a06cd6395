import AgentAPI
import Escaping
import FoundationEssentials
import NIOSSL
import SwiftASN1
import X509

/// Decides which of two certificates for the same name wins when hosts compare theirs.
struct CertificateRank: Equatable {
    /// An upper bound on the lifetime of certificates from public certificate authorities, in seconds.
    private static let longest = 400 * 86400

    /// The expiry time, in seconds since 1970.
    var until: Int
    /// Whether this host or the estate trusts the certificate authority that signed the certificate.
    var isTrusted: Bool

    /// Returns whether this certificate, offered by a peer, should replace the local one.
    ///
    /// A test certificate authority is untrusted, and so is a private one whose API uses a different root than it signs
    /// with. Untrusted certificates are accepted only from the host that obtains certificates, and never replace a
    /// trusted one.
    ///
    /// - Parameters:
    ///   - own: the rank of the local certificate, or nil if there is none.
    ///   - isOrdered: whether the offer comes from the host that obtains certificates.
    ///   - isPublic: whether the ACME server is public. A private one may issue certificates of any lifetime.
    ///   - now: the current time, in seconds since 1970.
    func replaces(_ own: CertificateRank?, isOrdered: Bool, isPublic: Bool, now: Int) -> Bool {
        if isTrusted { return own.map { !$0.isTrusted || until > $0.until } ?? true }
        return isOrdered && own?.isTrusted != true && !(isPublic && until > now + Self.longest)
    }
}

/// The certificate authorities that a host trusts.
struct CertificateAuthorities {
    /// The system trust store, from Debian's ca-certificates package.
    static let machine = "/etc/ssl/certs/ca-certificates.crt"

    private let store: CertificateStore

    init(files: [String]) {
        let all = files.compactMap { try? NIOSSLCertificate.fromPEMFile($0) }.joined()
        store = CertificateStore(all.compactMap(X509.Certificate.init(read:)))
    }

    func rank(_ entry: SharedCertificate) async -> CertificateRank? {
        guard entry.isWhole, let until = CertificateFiles.end(of: entry.chain) else { return nil }
        return CertificateRank(until: until, isTrusted: await signed(entry))
    }

    private func signed(_ entry: SharedCertificate) async -> Bool {
        let chain = entry.certificates
        guard let leaf = chain.first else { return false }
        // The policy rejects an asterisk in the host name, so a wildcard is verified with a name that it covers.
        let hostName = entry.name.replacingBytes("*", with: "any")
        var verifier = Verifier(rootCertificates: store) {
            RFC5280Policy()
            ServerIdentityPolicy(serverHostname: hostName, serverIP: nil)
        }
        let result = await verifier.validate(leaf: leaf, intermediates: CertificateStore(chain.dropFirst()))
        return if case .validCertificate = result { true } else { false }
    }
}

extension SharedCertificate {
    fileprivate var certificates: [X509.Certificate] {
        ((try? NIOSSLCertificate.fromPEMBytes(Array(chain.utf8))) ?? []).compactMap(X509.Certificate.init(read:))
    }

    /// Whether the certificate matches its name and private key. A mismatch makes Caddy reject its entire
    /// configuration, including all routes.
    var isWhole: Bool {
        guard let leaf = certificates.first, let key = try? X509.Certificate.PrivateKey(pemEncoded: key) else {
            return false
        }
        let names = try? leaf.extensions.subjectAlternativeNames
        return leaf.publicKey == key.publicKey && names?.contains(.dnsName(name)) == true
    }
}

extension X509.Certificate {
    fileprivate init?(read certificate: NIOSSLCertificate) {
        guard let bytes = try? certificate.toDERBytes(), let made = try? Self(derEncoded: bytes) else { return nil }
        self = made
    }
}
