import Escaping
import FoundationEssentials
import Planning

/// An external server to import a database from, written as `mysql://user@host:port/database?tls=verified`.
package struct DatabaseSource: Sendable, Equatable, Codable {
    /// The TLS mode of the connection to the source server.
    package enum Security: String, Sendable, Codable {
        /// Uses TLS if the server offers it, without verifying the certificate.
        case offered
        /// Requires TLS with a certificate that the connecting host trusts. From version 11.4 on, MariaDB can also
        /// verify the certificate through the password.
        case verified
        case off
    }

    package var user: String
    package var host: String
    package var port: Int
    package var database: String
    package var security: Security

    /// - Throws: ``Failure`` of kind `invalid` if the URL is malformed or contains a password, which would appear in
    ///   shell histories and process lists.
    package init(_ text: String) throws {
        guard let url = URL(string: text), ["mysql", "mariadb"].contains(url.scheme), let host = url.host(),
            let user = url.user(percentEncoded: false), !user.isEmpty, !host.isEmpty
        else { throw Self.malformed }
        guard url.password(percentEncoded: false) == nil else {
            throw Failure(
                .invalid,
                "--from must not contain the password, because other users could read it there",
                next: "remove it and enter it at the prompt, or use TRIVET_FROM_PASSWORD or --password-secret NAME"
            )
        }
        let path = url.path(percentEncoded: false).trimmingBytePrefix("/")
        guard !path.isEmpty, !path.containsBytes("/"), !path.hasBytePrefix("-") else { throw Self.malformed }
        self.user = user
        self.host = host
        port = url.port ?? 3306
        database = String(path)
        guard let query = url.query() else {
            security = .offered
            return
        }
        guard query.hasPrefix("tls="), let security = Security(rawValue: String(query.dropFirst(4))) else {
            throw Failure(
                .invalid,
                "the URL in --from has an option that is not valid",
                next: "use ?tls=verified or ?tls=off"
            )
        }
        self.security = security
    }

    /// The error for an invalid URL. No error quotes the URL, because any part of it may be a password.
    private static let malformed = Failure(
        .invalid,
        "--from is not a valid database URL",
        next: "use --from mysql://USER@HOST:PORT/DATABASE, without the password"
    )
}

extension DatabaseSource: CustomStringConvertible {
    package var description: String { "\(database) on \(host)" }
}
