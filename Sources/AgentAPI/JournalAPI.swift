import FoundationEssentials
package import Systems

/// The routes of the event journal. Listings accept the query parameter `limit`, and an ``EventFilter``.
package enum JournalAPI {
    package static let events = AgentRoute<NoContent, [JournalEntry]>(.get, "/v1/events")
    package static let estateEvents = AgentRoute<NoContent, EstateEvents>(.get, "/v1/estate/events")
    package static let record = AgentRoute<JournalNote, NoContent>(.post, "/v1/events")
}

extension AgentRoute {
    /// Adds a filter to a request for events. Times are seconds since 1970.
    package func selecting(_ filter: EventFilter) -> Self {
        query("since", filter.since.map { Int($0.timeIntervalSince1970) })
            .query("until", filter.until.map { Int($0.timeIntervalSince1970) })
            .query("names", filter.names.isEmpty ? nil : filter.names.joined(separator: ","))
    }
}
