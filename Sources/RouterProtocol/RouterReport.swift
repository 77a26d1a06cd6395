/// Which member takes the writes, with a number that only grows: a router ignores what is not above the last it was told.
package struct WriterAssignment: Sendable, Equatable, Codable {
    package var writer: String
    package var epoch: UInt64

    package init(writer: String, epoch: UInt64) {
        self.writer = writer
        self.epoch = epoch
    }
}

/// What a router says about the writer: the answer to `GET /v1/writer` on its control socket (docs/reference/router.md).
package struct RouterReport: Sendable, Equatable {
    package struct Member: Sendable, Equatable, Codable {
        package var name: String
        /// In words.
        package var condition: String
        /// Nil: the router has not asked it yet.
        package var takesWrites: Bool?
        /// The others wait for it, and it writes nothing.
        package var holdsUp: Bool?

        package init(name: String, condition: String, takesWrites: Bool?, holdsUp: Bool? = nil) {
            self.name = name
            self.condition = condition
            self.takesWrites = takesWrites
            self.holdsUp = holdsUp
        }
    }

    /// Whom it uses; nil while no member can take writes.
    package var writer: String?
    /// The last it was told.
    package var assignment: WriterAssignment?
    package var members: [Member]

    package init(writer: String?, assignment: WriterAssignment? = nil, members: [Member]) {
        self.writer = writer
        self.assignment = assignment
        self.members = members
    }

    package func canUse(_ member: String) -> Bool { members.contains { $0.name == member && $0.takesWrites == true } }

    /// Whether it has asked all members since it started.
    package var isInformed: Bool { members.allSatisfy { $0.takesWrites != nil } }

    /// Whether it finds a member in trouble that it, or another router, found usable before.
    package func isWorse(than before: RouterReport) -> Bool {
        before.members.contains { $0.takesWrites == true && !canUse($0.name) }
    }
}

/// What an agent tells the others of its host's way to the database.
package struct RoutingNews: Sendable, Equatable {
    /// Nil while its router does not answer.
    package var router: RouterReport?
    /// The newest assignment of the writer that it knows.
    package var assignment: WriterAssignment?
    /// Its host's member is about to stop, and must not be the writer.
    package var isLeaving: Bool

    package init(router: RouterReport? = nil, assignment: WriterAssignment? = nil, isLeaving: Bool = false) {
        self.router = router
        self.assignment = assignment
        self.isLeaving = isLeaving
    }
}

/// An assignment of the writer under its name, and under that by which agents of format 1 know it.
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
    private enum Key: CodingKey { case writer, members }

    package init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: Key.self)
        writer = try container.decodeIfPresent(String.self, forKey: .writer)
        members = try container.decode([Member].self, forKey: .members)
        assignment = try AssignmentKey.read(from: decoder)
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: Key.self)
        try container.encodeIfPresent(writer, forKey: .writer)
        try container.encode(members, forKey: .members)
        try AssignmentKey.write(assignment, to: encoder)
    }
}

extension RoutingNews: Codable {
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
