import Estate
package import FoundationEssentials
package import Planning

/// The maintenance notices of an estate. Every agent has a copy, and the latest change of each route wins.
package struct MaintenanceState: Sendable, Equatable, Codable {
    /// An entry outlives its notice, so that a host that missed the end cannot bring the page back.
    struct Entry: Sendable, Equatable, Codable {
        /// The time of the change in seconds since 1970, raised if necessary to exceed the previous revision.
        var revision: Double
        var notice: MaintenanceNotice?

        func replaces(_ other: Entry) -> Bool {
            guard revision == other.revision else { return revision > other.revision }
            return (notice?.message ?? "") > (other.notice?.message ?? "")
        }
    }

    private var entries: [String: Entry] = [:]

    package init() {}

    /// The notices in force. A route comes before the longer routes that it covers.
    package var notices: [MaintenanceNotice] { entries.values.compactMap(\.notice).sorted { $0.route < $1.route } }

    package mutating func merge(_ other: MaintenanceState) {
        entries.merge(other.entries) { own, theirs in theirs.replaces(own) ? theirs : own }
    }

    /// Returns the most specific notice of each closed route. A notice's own route is always included, so that a stack
    /// that is removed and deployed again stays closed.
    package func closed(among routes: [String]) -> [String: MaintenanceNotice] {
        var found: [String: MaintenanceNotice] = [:]
        for notice in notices {
            for route in routes + [notice.route] where notice.covers(route) { found[route] = notice }
        }
        return found
    }

    /// Explains why a request cannot be carried out on an estate with these routes.
    package func refusal(of request: MaintenanceRequest, among routes: [String]) -> Failure? {
        let known = Set(routes + notices.map(\.route)).sorted()
        let unknown = request.routes.filter { scope in !known.contains { Self.isSelected($0, by: scope) } }
        guard unknown.isEmpty else {
            return Failure.unknown("the hosts serve no route", unknown, among: known, listing: "trivet routes")
        }
        guard request.message == nil else { return nil }
        for notice in notices where !Self.isEnded(notice.route, by: request) {
            guard let route = request.routes.first(where: notice.covers) else { continue }
            return Failure(
                .invalid,
                "\(route) is part of the maintenance of \(notice.route)",
                next: notice.endCommand
            )
        }
        return nil
    }

    package mutating func apply(_ request: MaintenanceRequest, now: Date) {
        let ended: [String] = notices.map(\.route).filter { Self.isEnded($0, by: request) }
        for route in Set(request.routes + ended) {
            let previous = entries[route]
            let since: Date = previous?.notice?.since ?? now
            let next: Double = (previous?.revision ?? 0) + 1
            entries[route] = Entry(
                revision: max(now.timeIntervalSince1970, next),
                notice: request.message.map {
                    MaintenanceNotice(route: route, message: $0, since: since, who: request.who)
                }
            )
        }
    }

    /// A path must be a route of its own, because Caddy closes only whole routes.
    private static func isSelected(_ route: String, by scope: String) -> Bool {
        route == scope || RouteKey(route).name == scope
    }

    private static func isEnded(_ route: String, by request: MaintenanceRequest) -> Bool {
        request.message == nil && request.routes.contains { MaintenanceNotice.scope($0, covers: route) }
    }
}
