import AgentAPI
import FoundationEssentials
import NIOSSL
import SwiftASN1
import X509

/// Which of two certificates for a name counts, when hosts compare theirs. Pure.
struct CertificateRank: Equatable {
    /// Public authorities sign for less, in seconds.
    private static let longest = 400 * 86400

    /// Seconds since 1970.
    var until: Int
    /// This machine, or the estate, trusts the authority that signed it.
    var isTrusted: Bool

    /// A test authority is not trusted, and neither is one of the estate's own that speaks by another certificate than it signs
    /// with. What such a one signed is taken from the host alone that orders, and never in place of one that is trusted.
    ///
    /// - Parameters:
    ///   - own: nil without one.
    ///   - isOrdered: the host that orders offers it.
    ///   - isPublic: the estate has no authority of its own, which may sign for as long as it likes.
    ///   - now: seconds since 1970.
    func replaces(_ own: CertificateRank?, isOrdered: Bool, isPublic: Bool, now: Int) -> Bool {
        if isTrusted { return own.map { !$0.isTrusted || until > $0.until } ?? true }
        return isOrdered && own?.isTrusted != true && !(isPublic && until > now + Self.longest)
    }
}

/// Authorities that a host trusts.
struct CertificateAuthorities {
    /// Debian's, of the package ca-certificates.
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
        var verifier = Verifier(rootCertificates: store) {
            RFC5280Policy()
            ServerIdentityPolicy(serverHostname: entry.name, serverIP: nil)
        }
        let result = await verifier.validate(leaf: leaf, intermediates: CertificateStore(chain.dropFirst()))
        return if case .validCertificate = result { true } else { false }
    }
}

extension SharedCertificate {
    fileprivate var certificates: [X509.Certificate] {
        ((try? NIOSSLCertificate.fromPEMBytes(Array(chain.utf8))) ?? []).compactMap(X509.Certificate.init(read:))
    }

    /// For its name, and with its own key: for another Caddy refuses its whole configuration, all routes with it.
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
