import FoundationEssentials
import Hosts
import Hummingbird
import HummingbirdCore
import HummingbirdTLS
import Logging
import NIOCore
import NIOSSL
import Planning
import ServiceLifecycle
import SwiftASN1
import Systems
import X509

/// Mutual TLS among the agents: both sides show an agent's certificate. Those of other services are refused, but where their numbers are
/// given out.
enum AgentTLS {
    struct Unreadable: Error, CustomStringConvertible {
        var path: String
        var reason: String
        var description: String {
            "the agent's certificates cannot be read (\(path): \(reason)); run `trivet apply` to have them rewritten"
        }
    }

    ///
    /// - Parameter older: those that may still show a certificate in their host's name.
    static func server(_ paths: AgentPaths, for system: SystemName = AgentsSystem.name, older: OlderPeers? = nil) throws
        -> TLSChannelConfiguration
    {
        let authorities = try certificates(paths.authority)
        var configuration = TLSConfiguration.makeServerConfigurationWithMTLS(
            certificateChain: try chain(paths.certificate),
            privateKey: try key(paths.privateKey),
            trustRoots: .certificates(authorities)
        )
        configuration.minimumTLSVersion = .tlsv13
        let roots = CertificateStore(try authorities.map(certificate))
        let wanted = try name(system.rawValue)
        return TLSChannelConfiguration(tlsConfiguration: configuration) { chain in
            guard let peer = try chain.first.map(certificate) else { return .failed }
            let names = dnsNames(of: peer)
            let isAgent = peer.subject == wanted
            guard try isAgent || names.contains(where: { try older?.contains($0) ?? false && peer.subject == name($0) })
            else { return .failed }
            var verifier = Verifier(rootCertificates: roots) { RFC5280Policy() }
            let result = await verifier.validate(leaf: peer, intermediates: CertificateStore([]))
            guard case .validCertificate = result else { return .failed }
            if isAgent { older?.hasAgentCertificate(names) }
            return .certificateVerified
        }
    }

    private static func name(_ text: String) throws -> DistinguishedName { try DistinguishedName { CommonName(text) } }

    /// Those in the certificate that the other end has shown.
    static func names(of channel: any Channel) async throws -> [String] {
        try await channel.nioSSL_peerCertificate().get().map(certificate).map(dnsNames) ?? []
    }

    private static func dnsNames(of certificate: X509.Certificate) -> [String] {
        let names = (try? certificate.extensions.subjectAlternativeNames) ?? SubjectAlternativeNames()
        return names.compactMap { if case .dnsName(let name) = $0 { name } else { nil } }
    }

    /// Verifies the name in the peer's certificate too, which is an agent's.
    static func client(_ paths: AgentPaths) throws -> TLSConfiguration {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.certificateChain = try chain(paths.certificate)
        configuration.privateKey = try key(paths.privateKey)
        configuration.trustRoots = .certificates(try certificates(paths.authority))
        configuration.minimumTLSVersion = .tlsv13
        return configuration
    }

    /// What ends within sixty days of all that services on this host show or trust, one clause each.
    static func endings(in directory: String = "/etc/trivet", now: Date = Date()) -> [String] {
        ends(in: directory).sorted { $0.key < $1.key }.compactMap { next, end in
            let days = Int((Double(end) - now.timeIntervalSince1970) / 86400)
            guard days < 60 else { return nil }
            let what = next == "apply" ? "a certificate of its services" : "the estate's authority"
            return "\(what) \(days < 0 ? "has ended" : "ends in \(days) days"): `trivet \(next)` renews it"
        }
    }

    /// The first end, in seconds since 1970, by the command that renews it.
    static func ends(in directory: String = "/etc/trivet") -> [String: Int] {
        var ends: [String: Int] = [:]
        let files = FileManager.default
        for folder in (try? files.contentsOfDirectory(atPath: directory)) ?? [] {
            for file in (try? files.contentsOfDirectory(atPath: "\(directory)/\(folder)")) ?? []
            where file.hasSuffix(".pem") {
                guard let all = try? certificates("\(directory)/\(folder)/\(file)") else { continue }
                let end = all.map { Int($0.notValidAfter) }.min() ?? .max
                let next = file == "ca.pem" ? "authority renew" : "apply"
                ends[next] = min(ends[next] ?? .max, end)
            }
        }
        return ends
    }

    private static func certificate(_ certificate: NIOSSLCertificate) throws -> X509.Certificate {
        try X509.Certificate(derEncoded: certificate.toDERBytes())
    }

    private static func chain(_ path: String) throws -> [NIOSSLCertificateSource] {
        try certificates(path).map { .certificate($0) }
    }

    private static func certificates(_ path: String) throws -> [NIOSSLCertificate] {
        try reading(path) { try NIOSSLCertificate.fromPEMFile(path) }
    }

    private static func key(_ path: String) throws -> NIOSSLPrivateKeySource {
        .privateKey(try reading(path) { try NIOSSLPrivateKey(file: path, format: .pem) })
    }

    private static func reading<Value>(_ path: String, _ body: () throws -> Value) throws -> Value {
        do {
            return try body()
        } catch {
            throw Unreadable(path: path, reason: "\(error)")
        }
    }
}
