import Escaping

/// A TCP port at the service address that every host forwards to a service. Clients reach it through the private
/// network of a Cloudflare Tunnel.
package struct PrivatePort: Sendable, Equatable {
    /// The port to which clients connect.
    package var number: Int
    package var service: String
    /// The port inside the container.
    package var target: Int

    /// Returns the name under which the port is listed among the routes, such as `10.77.255.1:2222`.
    package func routeName(in network: Network) -> String { "\(network.service):\(number)" }

    /// Returns the private port that a route's name refers to, or nil if it is the host name of an HTTP route.
    package static func number(inRouteName name: String) -> Int? { name.bytes(after: ":").flatMap(Names.port) }
}

extension Estate {
    /// The private ports of all stacks, sorted by number.
    package var privatePorts: [PrivatePort] { stacks.flatMap(\.privatePorts).sorted { $0.number < $1.number } }
}
