import Escaping
import Estate
package import FoundationEssentials
package import Planning

/// A maintenance page that an operator has switched on.
package struct MaintenanceNotice: Sendable, Equatable, Codable {
    /// The host name, optionally with a path. The notice also covers the name's routes below that path.
    package var route: String
    package var message: String
    package var since: Date
    package var who: String

    package var endCommand: String { "trivet maintenance off \(Quote.shell(route))" }

    package func covers(_ other: String) -> Bool { Self.scope(route, covers: other) }

    /// A wildcard covers only its own routes, because an exact name that it matches may be another application.
    package static func scope(_ scope: String, covers route: String) -> Bool {
        let outer = RouteKey(scope)
        let inner = RouteKey(route)
        return outer.name == inner.name && outer.covers(inner)
    }
}

/// A request to switch maintenance pages on or off.
package struct MaintenanceRequest: Sendable, Codable {
    package var routes: [String]
    /// The text for visitors. A request without one ends the maintenance.
    package var message: String?
    package var who: String

    package init(routes: [String], message: String?, who: String) {
        self.routes = routes
        self.message = message
        self.who = who
    }
}

/// The result of a ``MaintenanceRequest``.
package struct MaintenanceOutcome: Sendable, Codable {
    /// The reason why the request changed nothing.
    package var refusal: Failure?
    /// The error of each host that may still serve the previous state, by host name.
    package var unconfirmed: [String: String] = [:]
    /// The hosts that are down, and therefore serve no visitors.
    package var absent: [String] = []

    package init(refusal: Failure? = nil) { self.refusal = refusal }
}
