package import Systems

/// A request to read, follow or search containers' logs.
package struct LogQuery: Sendable, Equatable {
    package enum Following: String, Sendable {
        /// The stream includes containers that start later, and does not end.
        case forever
        /// The stream ends when the selected containers have stopped.
        case untilExit
    }

    /// The stacks, services, replicas, hosts, tasks or containers to read. An empty list selects all containers.
    package var names: [String]
    /// The only stacks whose containers ``names`` can select, or nil for all containers.
    package var stacks: [String]?
    /// Limits the request to one host.
    package var host: String?
    package var range: LogRange
    package var following: Following?
    /// The time of the newest line that a follower already has, by the ``LogQuery/key(ofContainer:)`` of its container.
    package var delivered: [String: LogTime] = [:]
    /// Whether a person is watching. A follower that falls behind then skips lines sooner.
    package var isLive = false
    /// The regular expression of a search.
    package var pattern: String?
    package var ignoresCase = false
    /// The time after which each host stops searching, if the user has set one.
    package var seconds: Int?

    package init(names: [String], host: String? = nil, range: LogRange = LogRange()) {
        self.names = names
        self.host = host
        self.range = range
    }

    package init(_ search: LogSearch) {
        self.init(names: search.names, range: search.range)
        pattern = search.pattern
        ignoresCase = search.ignoresCase
        seconds = search.seconds
    }

    package var search: LogSearch? {
        guard let pattern else { return nil }
        var search = LogSearch(pattern: pattern)
        search.names = names
        search.range = range
        search.ignoresCase = ignoresCase
        search.seconds = seconds
        return search
    }

    /// Returns Docker's short form of the ID, which keeps a request with many containers small.
    package static func key(ofContainer id: String) -> String { String(id.prefix(12)) }

    package func selects(_ container: ContainerStatus) -> Bool {
        guard stacks?.contains(container.stack) ?? true else { return false }
        return names.isEmpty || names.contains { container.matches($0) }
    }

    /// The source of a container's lines: its replica, its global service, or its own name if it was asked for.
    package func source(of container: ContainerStatus) -> String {
        guard !container.service.isEmpty, !names.contains(where: { container.isIdentified(by: $0) }) else {
            return container.name
        }
        let slot = container.shortName.dropFirst(container.owner.count + 1)
        return Int(slot) == nil ? container.owner : container.shortName
    }
}
