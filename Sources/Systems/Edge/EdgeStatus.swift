package import FoundationEssentials

/// The health and certificates of Caddy on one host.
package struct EdgeStatus: Sendable, Equatable, Codable {
    package struct Certificate: Sendable, Equatable, Codable {
        package var name: String
        package var until: Date

        package init(name: String, until: Date) {
            self.name = name
            self.until = until
        }
    }

    package var host: String
    /// The certificates that Caddy serves, sorted by host name.
    package var certificates: [Certificate]
    /// The host that obtains ACME certificates, or nil if the estate does not use ACME.
    package var ordering: String?
    package var problem: String?
    /// The routes whose outside targets the host cannot connect to. They are tested only on request.
    package var unreachableTargets: [String]?
    /// The reason why a certificate's order has failed, by name. Only the ordering host reports any.
    package var failedOrders: [String: String]?

    package init(host: String, certificates: [Certificate] = [], problem: String? = nil) {
        self.host = host
        self.certificates = certificates
        self.problem = problem
    }
}
