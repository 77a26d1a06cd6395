import AsyncHTTPClient
import NIOSSL

/// HTTP requests to ordinary websites, for downloads and reachability checks.
package enum Web {
    package struct Failure: Error, CustomStringConvertible {
        package var description: String
    }

    /// Checks a site by requesting its home page from a specific IP address.
    package struct Visitor: Sendable {
        private let roots: [NIOSSLCertificate]?
        private let deadline: Duration

        /// - Parameter roots: the CA certificates to trust, in PEM format, or nil for the system's trust store.
        /// - Throws: ``Failure`` if `roots` contains no certificate.
        package init(trusting roots: [UInt8]? = nil, deadline: Duration = .seconds(8)) throws {
            self.deadline = deadline
            self.roots = try roots.map { pem in
                guard let all = try? NIOSSLCertificate.fromPEMBytes(pem), !all.isEmpty else {
                    throw Failure(description: "no PEM certificate was found")
                }
                return all
            }
        }

        /// Requests a page of the site `name` from `address` and returns the HTTP status. Redirects are not followed.
        package func ask(
            _ name: String,
            path: String = "/",
            cookie: String? = nil,
            at address: String,
            port: Int,
            isSecure: Bool
        ) async throws -> Int {
            let place = "\(isSecure ? "https" : "http")://\(name)" + (port == (isSecure ? 443 : 80) ? "" : ":\(port)")
            let headers: [(String, String)] = cookie.map { [("Cookie", $0)] } ?? []
            return try await with(place, dns: [name: address]) { try await $0.open(path, headers: headers).status }
        }

        /// Sends a GET request and returns the response body.
        ///
        /// - Parameter place: the base URL, with scheme, host and port.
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
            case Wire.Failure.timedOut: "no response in time"
            case Wire.Failure.unreachable(let words): words
            default: "\(error)"
            }
        }
    }
}
