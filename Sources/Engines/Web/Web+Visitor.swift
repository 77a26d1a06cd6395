import AsyncHTTPClient
import NIOSSL

/// Sites, as somebody on the Internet sees them.
package enum Web {
    package struct Failure: Error, CustomStringConvertible {
        package var description: String
    }

    /// Asks for a name's first page at one address of it.
    package struct Visitor: Sendable {
        private let roots: [NIOSSLCertificate]?
        private let deadline: Duration

        /// - Parameter roots: the authorities to trust, in PEM; nil for those that the machine trusts.
        /// - Throws: ``Failure`` where there is no certificate in it.
        package init(trusting roots: [UInt8]? = nil, deadline: Duration = .seconds(8)) throws {
            self.deadline = deadline
            self.roots = try roots.map { pem in
                guard let all = try? NIOSSLCertificate.fromPEMBytes(pem), !all.isEmpty else {
                    throw Failure(description: "there is no certificate in it")
                }
                return all
            }
        }

        /// - Returns: the answer's status; a redirect is not followed.
        package func ask(_ name: String, at address: String, port: Int, isSecure: Bool) async throws -> Int {
            let place = "\(isSecure ? "https" : "http")://\(name)" + (port == (isSecure ? 443 : 80) ? "" : ":\(port)")
            return try await with(place, dns: [name: address]) { try await $0.open("/").status }
        }

        /// What is there.
        ///
        /// - Parameter place: scheme, host and port.
        package func read(_ path: String, at place: String) async throws -> [UInt8] {
            try await with(place, dns: [:]) { try await $0.send(.get, path).body }
        }

        private func with<Value>(_ place: String, dns: [String: String], _ body: (Wire) async throws -> Value)
            async throws
            -> Value
        {
            var configuration = HTTPClient.Configuration(redirectConfiguration: .disallow)
            if let roots {
                var tls = TLSConfiguration.makeClientConfiguration()
                tls.trustRoots = .certificates(roots)
                configuration.tlsConfiguration = tls
            }
            configuration.dnsOverride = dns
            configuration.httpVersion = .http1Only
            let http = HTTPClient(configuration: configuration)
            do {
                let value = try await body(Wire(http: http, base: place, deadline: deadline))
                try await http.shutdown()
                return value
            } catch {
                try? await http.shutdown()
                throw Failure(description: Self.words(error))
            }
        }

        private static func words(_ error: any Error) -> String {
            switch error {
            case Wire.Failure.timedOut: "no answer in time"
            case Wire.Failure.unreachable(let words): words
            default: "\(error)"
            }
        }
    }
}
