/// How one host's connector is.
package struct TunnelStatus: Sendable, Equatable, Codable {
    package var host: String
    /// To Cloudflare; four when all is well, nil where no connector runs.
    package var connections: Int?
    /// By which Cloudflare knows it.
    package var connector: String?
    package var problem: String?

    package init(host: String, connections: Int? = nil, connector: String? = nil, problem: String? = nil) {
        self.host = host
        self.connector = connector
        self.connections = connections
        self.problem = problem
    }
}

/// When a host's connector runs. Cloudflare sends requests to any that is connected, also to one whose Caddy is dead: then it must
/// not be. Pure.
package struct ConnectorGate: Sendable, Equatable {
    package enum Order: String, Sendable { case start, stop }

    /// So many looks in a row must say the same.
    private static let certainty = 2
    /// What it was last told; nil while nobody knows how it is.
    private var last: Order?
    private var count = 0

    package init() {}

    package mutating func next(caddyAnswers: Bool) -> Order? {
        let wanted: Order = caddyAnswers ? .start : .stop
        guard wanted != last else {
            count = 0
            return nil
        }
        count += 1
        guard count >= Self.certainty else { return nil }
        last = wanted
        count = 0
        return wanted
    }

    /// It did not work: it is tried again.
    package mutating func failed() { last = nil }
}
