import Escaping

extension Cloudflare.Client {
    private var tunnels: String { "/accounts/\(account)/cfd_tunnel" }

    package func tunnel(named name: String) async throws -> Cloudflare.Tunnel? {
        let found: [Cloudflare.Tunnel] = try await list(tunnels, [("name", name), ("is_deleted", "false")])
        return found.first { $0.name == name }
    }

    private struct NewTunnel: Encodable {
        enum CodingKeys: String, CodingKey {
            case name
            case secret = "tunnel_secret"
            case source = "config_src"
        }
        var name: String
        var secret: String
        var source = "cloudflare"
    }

    private struct NewSecret: Encodable {
        enum CodingKeys: String, CodingKey { case secret = "tunnel_secret" }
        var secret: String
    }

    /// - Parameter secret: 32 bytes or more, in base64.
    package func makeTunnel(named name: String, secret: String) async throws {
        try await perform(.post, tunnels, NewTunnel(name: name, secret: secret))
    }

    /// Changes a tunnel's secret. Connectors that use the old secret keep working until they are disconnected.
    package func change(secret: String, of tunnel: String) async throws {
        try await perform(.patch, "\(tunnels)/\(tunnel)", NewSecret(secret: secret))
    }

    /// Returns the token with which `cloudflared` authenticates. It encodes the account, the tunnel and its secret.
    package func token(of tunnel: String) async throws -> String { try await get("\(tunnels)/\(tunnel)/token") }

    package func configuration(of tunnel: String) async throws -> Cloudflare.Configuration {
        try await get("\(tunnels)/\(tunnel)/configurations")
    }

    package func configure(_ tunnel: String, _ configuration: Cloudflare.Configuration) async throws {
        try await perform(.put, "\(tunnels)/\(tunnel)/configurations", configuration)
    }

    package func connectors(of tunnel: String) async throws -> [Cloudflare.Connector] {
        try await get("\(tunnels)/\(tunnel)/connections")
    }

    /// Disconnects one connector, or all if `connector` is nil. Connectors with a valid secret reconnect.
    package func disconnect(_ tunnel: String, connector: String? = nil) async throws {
        let one = connector.map { Escape.query([("client_id", $0)]) } ?? ""
        try await perform(.delete, "\(tunnels)/\(tunnel)/connections\(one)", String?.none)
    }

    package func delete(tunnel: String) async throws {
        try await perform(.delete, "\(tunnels)/\(tunnel)", String?.none)
    }
}

/// Manages the routes to private networks through Cloudflare tunnels.
extension Cloudflare.Client {
    private var routes: String { "/accounts/\(account)/teamnet/routes" }

    private struct NewRoute: Encodable {
        enum CodingKeys: String, CodingKey {
            case network, comment
            case tunnel = "tunnel_id"
        }
        var network: String
        var tunnel: String
        var comment: String
    }

    package func networks(behind tunnel: String) async throws -> [Cloudflare.NetworkRoute] {
        try await list(routes, [("tunnel_id", tunnel), ("is_deleted", "false")])
    }

    package func open(_ network: String, through tunnel: String, comment: String) async throws {
        try await perform(.post, routes, NewRoute(network: network, tunnel: tunnel, comment: comment))
    }

    package func close(network id: String) async throws { try await perform(.delete, "\(routes)/\(id)", String?.none) }
}
