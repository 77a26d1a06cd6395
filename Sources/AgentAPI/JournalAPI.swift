package import Systems

/// The routes of the event journal. Listings accept the query parameters `limit` and `since` (seconds since 1970).
package enum JournalAPI {
    package static let events = AgentRoute<NoContent, [JournalEntry]>(.get, "/v1/events")
    package static let estateEvents = AgentRoute<NoContent, EstateEvents>(.get, "/v1/estate/events")
    package static let record = AgentRoute<JournalNote, NoContent>(.post, "/v1/events")
}
