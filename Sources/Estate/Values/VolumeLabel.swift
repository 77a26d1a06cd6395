/// The value of a Swarm node label that says where a volume's services run. It keeps them together when only one host
/// can mount the volume at a time.
package enum VolumeLabel: String, Sendable {
    /// The volume's services run on this node.
    case current = "yes"
    /// The volume's services move to this node as soon as their previous host has released the volume.
    case next

    private static let prefix = "\(Labels.prefix)volume."

    package static func key(of volume: String) -> String { prefix + volume }

    /// Extracts the volume name from a label key, or returns nil if it is not a volume label.
    package static func volume(ofKey key: String) -> String? {
        key.hasPrefix(prefix) ? String(key.dropFirst(prefix.count)) : nil
    }

    package static func constraint(for volume: String) -> String {
        "node.labels.\(key(of: volume))==\(current.rawValue)"
    }

    /// Divides services into groups that are connected by common volumes, directly or through other services.
    /// A service without volumes is in no group.
    package static func groups<Service>(of services: [Service], volumes: (Service) -> Set<String>) -> [[Service]] {
        let volumes = services.map(volumes)
        var users: [String: [Int]] = [:]
        for index in services.indices {
            for volume in volumes[index] { users[volume, default: []].append(index) }
        }
        return services.indices.compactMap { first in
            var members: Set<Int> = []
            var unvisited = Array(volumes[first])
            while let volume = unvisited.popLast() {
                for user in users.removeValue(forKey: volume) ?? [] where members.insert(user).inserted {
                    unvisited += volumes[user]
                }
            }
            return members.isEmpty ? nil : members.sorted().map { services[$0] }
        }
    }
}

extension Constraint {
    /// The volume whose ``VolumeLabel`` this constraint requires, if any.
    package var volume: String? { label.flatMap(VolumeLabel.volume(ofKey:)) }
}
