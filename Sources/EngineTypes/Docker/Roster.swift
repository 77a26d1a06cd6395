extension Docker {
    /// The kernel's hostname, after which Swarm names a node. It identifies nothing: providers give many servers the
    /// same one, and it can change at any boot. Only users' placement constraints refer to it.
    package struct Hostname: Decodable, Sendable, Equatable {
        package let text: String

        package init(_ text: String) { self.text = text }
        package init(from decoder: any Decoder) throws { text = try String(from: decoder) }
    }

    /// Translates Swarm's nodes to the estate's hosts. A node belongs to the host whose private address it has.
    package struct Roster: Sendable, Equatable {
        private let hostsByAddress: [String: String]

        /// - Parameter addresses: the private address of each host, by its name in the estate.
        package init(addresses: [String: String] = [:]) {
            hostsByAddress = Dictionary(addresses.map { ($1, $0) }, uniquingKeysWith: min)
        }

        /// Returns the nodes with their hosts. A replaced host has two nodes until the old one is removed.
        package func identify(_ nodes: [Node]) -> [Node] {
            // A single server's Swarm advertises a loopback address, whatever the estate file says.
            let onlyHost = nodes.count == 1 && hostsByAddress.count == 1 ? hostsByAddress.values.first : nil
            return nodes.map { node in
                var node = node
                node.host = onlyHost ?? node.addresses.lazy.compactMap { hostsByAddress[$0] }.first
                return node
            }
        }
    }
}
