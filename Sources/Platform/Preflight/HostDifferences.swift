import Estate
package import Planning
package import Systems

/// Finds differences between the hosts' processors and Debian releases.
package struct HostDifferences {
    private let hosts: [String]
    private let facts: [String: Facts]

    package init(_ design: Design) {
        hosts = design.estate.hosts.map(\.name)
        facts = design.facts
    }

    /// Refuses hosts with different processors, because an image that is built in the estate would not run on all.
    package var obstacles: [Failure] {
        guard let groups = groups(by: \.architecture) else { return [] }
        return [
            Failure(
                .refused,
                "the hosts have different processors: \(groups)",
                next: "use one kind of processor for all hosts, so that every container can run on every host"
            )
        ]
    }

    package var warnings: [String] {
        guard let groups = groups(by: \.release) else { return [] }
        return [
            "the hosts run different Debian releases: \(groups). MariaDB cannot reliably copy a whole database "
                + "between releases, so upgrade the older hosts soon. See \"Upgrade to Debian 13\" in the manual."
        ]
    }

    /// Returns a text such as `bookworm (kestrel, merlin) and trixie (osprey)`, or nil if all hosts have one value.
    private func groups(by property: KeyPath<Facts, String>) -> String? {
        var members: [String: [String]] = [:]
        for host in hosts {
            guard let value = facts[host]?[keyPath: property], !value.isEmpty else { continue }
            members[value, default: []].append(host)
        }
        guard members.count > 1 else { return nil }
        return members.sorted { $0.key < $1.key }
            .map { value, hosts in "\(value) (\(hosts.joined(separator: ", ")))" }
            .joined(separator: " and ")
    }
}
