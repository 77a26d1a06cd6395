import Crypto
import NIOSSL
import RouterProtocol

/// The router's settings, prepared for use: users are indexed by name and TLS certificates are loaded.
struct LoadedRouterSettings: Sendable {
    /// The TLS configuration and certificate that the router presents to clients.
    struct ClientTLS: Sendable {
        let context: NIOSSLContext
        /// SHA-256 of the certificate.
        let fingerprint: [UInt8]
    }

    let settings: RouterSettings
    let users: [String: RouterSettings.User]
    let greetingCollation: UInt8
    let clientTLS: ClientTLS?
    let memberTLS: NIOSSLContext?

    init(_ settings: RouterSettings) throws {
        self.settings = settings
        users = Dictionary(settings.users.map { ($0.name, $0) }) { first, _ in first }
        greetingCollation = LoginCollation.offered(to: settings.users)
        clientTLS = try settings.tls.flatMap { $0.clients == .off ? nil : try Self.server($0) }
        memberTLS = try settings.tls.flatMap { $0.members == .off ? nil : try Self.client($0) }
    }

    var passwords: @Sendable (_ user: String) -> [String] { { [users] in users[$0]?.passwords ?? [] } }

    private static func server(_ tls: RouterSettings.TLS) throws -> ClientTLS {
        let certificates = try NIOSSLCertificate.fromPEMFile(tls.certificate)
        // Connector/C 3.4.1 rejects a chain without the CA certificate, even if it can verify the server otherwise.
        let chain = certificates + (try NIOSSLCertificate.fromPEMFile(tls.authority))
        var configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: chain.map { .certificate($0) },
            privateKey: .privateKey(try NIOSSLPrivateKey(file: tls.key, format: .pem))
        )
        configuration.minimumTLSVersion = .tlsv12
        return ClientTLS(
            context: try NIOSSLContext(configuration: configuration),
            fingerprint: Array(SHA256.hash(data: try certificates[0].toDERBytes()))
        )
    }

    private static func client(_ tls: RouterSettings.TLS) throws -> NIOSSLContext {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.trustRoots = .certificates(try NIOSSLCertificate.fromPEMFile(tls.authority))
        configuration.certificateChain = try NIOSSLCertificate.fromPEMFile(tls.certificate).map { .certificate($0) }
        configuration.privateKey = .privateKey(try NIOSSLPrivateKey(file: tls.key, format: .pem))
        configuration.minimumTLSVersion = .tlsv12
        return try NIOSSLContext(configuration: configuration)
    }
}
