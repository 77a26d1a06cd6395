/// Tells the routers which database member receives writes. A router accepts an assignment only if its epoch (sequence
/// number) is higher than the previous assignment's.
package struct WriterAssignment: Sendable, Equatable, Codable {
    package var writer: String
    package var epoch: UInt64

    package init(writer: String, epoch: UInt64) {
        self.writer = writer
        self.epoch = epoch
    }
}

/// A router's view of the writer and the members, returned by `GET /v1/writer` on its control socket.
package struct RouterReport: Sendable, Equatable {
    package struct Member: Sendable, Equatable, Codable {
        package var name: String
        /// A description of the member's health for display, such as "is usable".
        package var condition: String
        /// Whether the member accepts writes, or nil if the router has not checked it yet.
        package var takesWrites: Bool?
        /// Whether the member blocks the cluster's writes through flow control while it commits nothing itself.
        package var holdsUp: Bool?

        package init(name: String, condition: String, takesWrites: Bool?, holdsUp: Bool? = nil) {
            self.name = name
            self.condition = condition
            self.takesWrites = takesWrites
            self.holdsUp = holdsUp
        }
    }

    /// The member to which the router sends writes, or nil while no member accepts them.
    package var writer: String?
    /// The latest writer assignment that the router has received.
    package var assignment: WriterAssignment?
    package var members: [Member]
    /// Whether the router acknowledges a commit only once a majority of the members has it. Version 0.2 does not.
    package var confirmsCommits = false

    package init(writer: String?, assignment: WriterAssignment? = nil, members: [Member]) {
        self.writer = writer
        self.assignment = assignment
        self.members = members
    }

    package func canUse(_ member: String) -> Bool { members.contains { $0.name == member && $0.takesWrites == true } }

    /// Whether the router has checked every member since it started.
    package var isInformed: Bool { members.allSatisfy { $0.takesWrites != nil } }

    /// Whether a member that accepted writes in the report `before` does not accept them in this one.
    package func isWorse(than before: RouterReport) -> Bool {
        before.members.contains { $0.takesWrites == true && !canUse($0.name) }
    }
}

/// The state of a host's database routing, which its agent shares with the other agents.
package struct HostRoutingState: Sendable, Equatable {
    /// The report of the host's router, or nil while the router does not respond.
    package var router: RouterReport?
    /// The newest writer assignment that the agent knows.
    package var assignment: WriterAssignment?
    /// Whether the host's database member is about to stop, and therefore must not be the writer.
    package var isLeaving: Bool

    package init(router: RouterReport? = nil, assignment: WriterAssignment? = nil, isLeaving: Bool = false) {
        self.router = router
        self.assignment = assignment
        self.isLeaving = isLeaving
    }
}

/// The JSON keys for the choice of the database writer. The value is encoded under both keys, because older agents
/// (data format 1) only read `decree`.
private enum AssignmentKey: String, CodingKey {
    case assignment
    case decree

    static func read(from decoder: any Decoder) throws -> WriterAssignment? {
        let container = try decoder.container(keyedBy: AssignmentKey.self)
        return try container.decodeIfPresent(WriterAssignment.self, forKey: .assignment)
            ?? container.decodeIfPresent(WriterAssignment.self, forKey: .decree)
    }

    static func write(_ assignment: WriterAssignment?, to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: AssignmentKey.self)
        try container.encodeIfPresent(assignment, forKey: .assignment)
        try container.encodeIfPresent(assignment, forKey: .decree)
    }
}

extension RouterReport: Codable {
    private enum Key: CodingKey { case writer, members, confirmsCommits }

    package init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: Key.self)
        writer = try container.decodeIfPresent(String.self, forKey: .writer)
        members = try container.decode([Member].self, forKey: .members)
        confirmsCommits = try container.decodeIfPresent(Bool.self, forKey: .confirmsCommits) ?? false
        assignment = try AssignmentKey.read(from: decoder)
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: Key.self)
        try container.encodeIfPresent(writer, forKey: .writer)
        try container.encode(members, forKey: .members)
        try container.encode(confirmsCommits, forKey: .confirmsCommits)
        try AssignmentKey.write(assignment, to: encoder)
    }
}

extension HostRoutingState: Codable {
    private enum Key: CodingKey { case router, isLeaving }

    package init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: Key.self)
        router = try container.decodeIfPresent(RouterReport.self, forKey: .router)
        isLeaving = try container.decode(Bool.self, forKey: .isLeaving)
        assignment = try AssignmentKey.read(from: decoder)
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: Key.self)
        try container.encodeIfPresent(router, forKey: .router)
        try container.encode(isLeaving, forKey: .isLeaving)
        try AssignmentKey.write(assignment, to: encoder)
    }
}
