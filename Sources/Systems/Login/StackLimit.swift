/// Limits a console user to some stacks.
package struct StackLimit: Sendable, Equatable, Codable {
    /// Identifies one stack. Its name is not enough, because another stack may take the name after a removal.
    package struct Grant: Sendable, Equatable, Codable {
        /// The IDs of the stack's Swarm services at the invitation. The grant ends with the last of them.
        package var services: [String]
        /// When the oldest of those services was created, in seconds since 1970.
        package var since: Int

        package init(services: [String], since: Int) {
            self.services = services
            self.since = since
        }
    }

    /// The grants, by stack name.
    package var stacks: [String: Grant]
    package var isReadOnly: Bool
    /// Orders the limits that one person has had.
    package internal(set) var revision = 0
    /// The person's logout counter when the limit was set. Its invitation is revoked once the counter has changed.
    var round = 0

    package init(stacks: [String: Grant], isReadOnly: Bool) {
        self.stacks = stacks
        self.isReadOnly = isReadOnly
    }

    package var role: ConsoleUsers.Role { isReadOnly ? .view : .operate }

    /// Returns the sorted names of the granted stacks that have not been removed since.
    package func deployedStacks(among services: [ServiceStatus]) -> [String] {
        let granted: [ServiceStatus] = services.filter { stacks[$0.stack]?.services.contains($0.id) == true }
        return Set(granted.map(\.stack)).sorted()
    }

    /// Returns the limit for a stack that has been brought back with new services, or nil if it needs no change.
    ///
    /// - Parameters:
    ///   - former: the IDs of the stack's services before its removal.
    ///   - present: their IDs now.
    package func renewing(_ stack: String, from former: [String], to present: [String]) -> StackLimit? {
        guard let granted = stacks[stack]?.services, granted.contains(where: { former.contains($0) }),
            !present.isEmpty, !granted.contains(where: { present.contains($0) })
        else { return nil }
        var renewed = self
        renewed.stacks[stack]?.services = present.sorted()
        return renewed
    }

    /// Lists the stacks, and marks those that have been removed since.
    ///
    /// - Parameter services: the estate's services, or nil if they are unknown.
    package func summary(among services: [ServiceStatus]?) -> String {
        let names: [String] = stacks.keys.sorted()
        let deployed: [String] = services.map { deployedStacks(among: $0) } ?? names
        return names.map { deployed.contains($0) ? $0 : "\($0) (removed)" }.joined(separator: ", ")
    }

    /// Returns the newer limit. Of two that were set at the same time, only what both allow remains.
    static func merged(_ mine: StackLimit, _ theirs: StackLimit) -> StackLimit {
        guard mine.revision == theirs.revision else { return mine.revision > theirs.revision ? mine : theirs }
        var common = mine
        common.stacks = mine.stacks.filter { theirs.stacks[$0.key] == $0.value }
        common.isReadOnly = mine.isReadOnly || theirs.isReadOnly
        common.round = max(mine.round, theirs.round)
        return common
    }
}

/// A logged-in user who is limited to some stacks. The value changes whenever their limit does.
package struct LimitedVisitor: Sendable, Hashable, Codable {
    package var person: String
    package var stacks: [String]
    package var isReadOnly: Bool
    package var revision: Int

    package init(person: String, limit: StackLimit) {
        self.person = person
        stacks = limit.stacks.keys.sorted()
        isReadOnly = limit.isReadOnly
        revision = limit.revision
    }
}
