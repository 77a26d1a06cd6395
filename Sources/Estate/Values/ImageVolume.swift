import Escaping

/// The Trivet volume that takes the place of an anonymous one: a `VOLUME` of a service's image that has no mount, or a
/// mount without a name. See docs/internals/files.md, "Image volumes".
package struct ImageVolume: Sendable, Hashable {
    /// The end of a mount's source that gives each replica its own volume. The first replica's has no suffix, so that it
    /// keeps its files when the number of replicas changes.
    private static let slotTemplate = #"{{if ne .Task.Slot "1"}}.{{.Task.Slot}}{{end}}"#
    private static let hostTemplate = ".{{.Node.Hostname}}"
    private static let hashLength = 8

    /// The service's full name, such as `site_web`.
    package let service: String
    /// The directory in the container.
    package let path: String

    /// Returns nil if Swarm cannot mount a volume at the path.
    package init?(service: String, path: String) {
        self.service = service
        self.path = Self.clean(path)
        guard self.path != "/", !path.containsBytes("{{"), !path.utf8.contains(where: { $0 < 0x20 }) else { return nil }
    }

    /// Spells a container's path in one way. Docker resolves a relative `VOLUME` against the root.
    package static func clean(_ path: String) -> String { Paths.join("/", "./\(path)") }

    /// The volume's name, such as `site_web.data-49f653fe`. A service's name has no dot, and the hash tells paths with
    /// the same letters apart. Volumes and backups carry this name, so it must never change.
    package var name: String {
        var hash: UInt32 = 2_166_136_261
        for byte in path.utf8 { hash = (hash ^ UInt32(byte)) &* 16_777_619 }
        return "\(service).\(Paths.slug(path).prefix(40))-\(Digits.padded(hash, to: Self.hashLength, radix: 16))"
    }

    /// Returns the source of the service's mount. With several tasks, it is a template that Swarm expands for each.
    ///
    /// - Parameter replicas: nil for a global service.
    package func source(replicas: Int?) -> String {
        guard let replicas else { return name + Self.hostTemplate }
        return replicas > 1 ? name + Self.slotTemplate : name
    }

    package func name(slot: Int) -> String { slot == 1 ? name : "\(name).\(slot)" }

    package func name(hostname: String) -> String { "\(name).\(hostname)" }

    /// Returns the service to which an image volume, or the source of its mount, belongs. It is nil for other volumes.
    package static func owner(of volume: String) -> String? {
        let parts: [String] = volume.bytes(before: "{{").splitBytes(at: ".")
        // The copies that restores and replacements make have an underscore in their suffix.
        guard parts.count > 1, !parts.dropFirst().contains(where: { $0.containsBytes("_") }) else { return nil }
        let hash: String = parts[1].splitBytes(at: "-", keepingEmpty: true).dropFirst().last ?? ""
        return hash.utf8.count == hashLength && hash.allSatisfy(\.isHexDigit) ? parts[0] : nil
    }

    /// Whether a mount's source stands for one image volume of each task.
    package static func isPerTask(_ source: String) -> Bool { owner(of: source) != nil && source.containsBytes("{{") }

    /// Returns the volumes that a mount's source stands for. Those of a global service depend on the hosts, and are left
    /// out.
    package static func names(for source: String, replicas: Int) -> [String] {
        guard isPerTask(source) else { return [source] }
        guard source.hasByteSuffix(slotTemplate) else { return [] }
        let first = source.bytes(before: "{{")
        return (1...max(1, replicas)).map { $0 == 1 ? first : "\(first).\($0)" }
    }
}

extension Labels {
    /// Holds an image's digest and the paths of its `VOLUME`s as JSON, so that its registry is asked only once.
    package static let imageVolumes = "trivet.image-volumes"
    /// Marks a service that is stopped while its files move into a volume, and holds the moves as JSON. On a container,
    /// it marks the one that keeps Docker from deleting those files, and holds the service's name.
    package static let takeover = "trivet.takeover"
}
