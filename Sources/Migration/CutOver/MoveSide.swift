/// One of the two places where a migrating application can run.
package enum MoveSide: String, Sendable, Codable, CaseIterable {
    case oldServer = "old-server"
    case estate

    package var other: MoveSide { self == .estate ? .oldServer : .estate }
}
