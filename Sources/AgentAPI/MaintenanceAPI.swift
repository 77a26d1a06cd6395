package import Systems

package enum MaintenanceAPI {
    /// Returns this agent's copy of the state.
    package static let state = AgentRoute<NoContent, MaintenanceState>(.get, "/v1/maintenance")
    /// Makes the agent fetch its peers' copies and write its pages. It responds with the notices that it then serves.
    package static let refresh = AgentRoute<NoContent, MaintenanceState>(.post, "/v1/maintenance/refresh")
    package static let notices = AgentRoute<NoContent, [MaintenanceNotice]>(.get, "/v1/estate/maintenance")
    package static let change = AgentRoute<MaintenanceRequest, MaintenanceOutcome>(.post, "/v1/estate/maintenance")
}
