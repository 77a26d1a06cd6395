extension Cloudflare {
    package struct Tunnel: Decodable, Sendable, Equatable {
        enum CodingKeys: String, CodingKey {
            case id, name
            case source = "config_src"
        }
        package var id: String
        package var name: String
        /// The source of the ingress rules: `cloudflare` if Cloudflare stores them, or `local` if each connector has
        /// its own.
        package var source: String? = "cloudflare"

        /// The host name that DNS records point to in order to use this tunnel.
        package var address: String { "\(id).cfargotunnel.com" }
    }

    /// A `cloudflared` process that is connected to a tunnel.
    package struct Connector: Decodable, Sendable, Equatable {
        package var id: String
    }

    /// A tunnel's ingress rule, which forwards matching requests to a service.
    package struct Ingress: Codable, Sendable, Equatable {
        package struct Origin: Codable, Sendable, Equatable {
            package struct Access: Codable, Sendable, Equatable {
                package var required: Bool
                package var teamName: String
                package var audTag: [String]
            }
            package var access: Access?
        }
        package var hostname: String?
        package var path: String?
        package var service: String
        package var originRequest: Origin?

        package init(hostname: String? = nil, service: String, team: String? = nil, audience: String? = nil) {
            self.hostname = hostname
            self.service = service
            if let team, let audience {
                originRequest = Origin(access: .init(required: true, teamName: team, audTag: [audience]))
            }
        }
    }

    package struct Configuration: Codable, Sendable, Equatable {
        package struct Rules: Codable, Sendable, Equatable {
            package var ingress: [Ingress]?
        }
        package var config: Rules?

        package init(_ ingress: [Ingress]) { config = Rules(ingress: ingress) }
    }

    /// A private network that is reached through a tunnel.
    package struct NetworkRoute: Decodable, Sendable, Equatable {
        enum CodingKeys: String, CodingKey {
            case id, network, comment
            case tunnel = "tunnel_id"
        }
        package var id: String
        package var network: String
        package var comment: String?
        package var tunnel: String
    }
}
