import RouterProtocol

/// Chooses the database member that receives writes. It keeps the assigned or current writer while that is usable, and
/// otherwise takes the next usable member.
///
/// All routers list the members in the same order, so they agree without coordination. If their health checks differ,
/// the leader agent's assignment decides. Each assignment has a higher epoch than the previous one.
struct WriterChoice: Sendable, Equatable {
    private(set) var assignment: WriterAssignment?
    private(set) var current: String?

    /// Applies the leader agent's choice of the member that receives writes. Returns false, and changes nothing, if an
    /// assignment with the same or a higher epoch (sequence number) is already known.
    mutating func hear(_ new: WriterAssignment) -> Bool {
        guard new.epoch > assignment?.epoch ?? 0 else { return false }
        assignment = new
        current = new.writer
        return true
    }

    struct Candidate {
        var name: String
        var isUsable: Bool?
    }

    /// Returns the name of the database member that should receive writes, or nil if none can be chosen yet.
    ///
    /// - Parameter members: the candidates in order of preference. `isUsable` is nil before the first health check.
    mutating func choose(_ members: [Candidate]) -> String? {
        // At startup, wait for the first candidate's health check, so that all routers start with the same writer.
        if current == nil, let first = members.first(where: { $0.isUsable != false }), first.isUsable == nil {
            return nil
        }
        if let current, let member = members.first(where: { $0.name == current }), member.isUsable != false {
            // If the current writer has not been checked yet, wait for the result instead of failing over.
            return member.isUsable == true ? current : nil
        }
        let start = members.firstIndex { $0.name == current }.map { $0 + 1 } ?? 0
        let order = members[start...] + members[..<start]
        guard let next = order.first(where: { $0.isUsable == true }) else { return nil }
        current = next.name
        return next.name
    }
}
