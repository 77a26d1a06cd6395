package import Systems

/// The listings take `limit`, and `since` in seconds since 1970.
package enum JournalAPI {
    package static let events = AgentRoute<NoContent, [JournalEntry]>(.get, "/v1/events")
    package static let estateEvents = AgentRoute<NoContent, EstateEvents>(.get, "/v1/estate/events")
    package static let record = AgentRoute<JournalNote, NoContent>(.post, "/v1/events")
}
