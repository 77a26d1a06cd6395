import Estate
package import FoundationEssentials
import Planning

/// A Docker image that is stored on a host.
package struct HostImage: Sendable, Equatable {
    package var id: String
    package var tags: [String]
    /// The image's repository digests, in the form `name@sha256:…`.
    package var digests: [String]
    package var created: Date
    /// When the image was first seen on this host.
    package var seen: Date
    /// When a container was last seen using the image.
    package var used: Date?

    package init(id: String, tags: [String], digests: [String], created: Date, seen: Date, used: Date? = nil) {
        self.id = id
        self.tags = tags
        self.digests = digests
        self.created = created
        self.seen = seen
        self.used = used
    }

    /// The image's display name.
    package var name: String { tags.first ?? digests.first ?? String(id.prefix(19)) }

    /// The references that must all be removed, one at a time, to delete the image.
    package var references: [String] { tags.isEmpty && digests.count < 2 ? [id] : tags + digests }

    /// The time since which the image has been unused, as far as is known.
    var unusedSince: Date { max(seen, used ?? seen) }
}

/// Selects the images that are safe to remove. No container on this host may use them, and no Swarm service may refer
/// to them in its current or rollback spec.
package struct UnneededImages: Sendable, Equatable {
    /// Ids of the images of all containers, stopped ones too.
    package var used: Set<String>
    /// The image references that containers were created with. They are tracked besides image IDs, because a tag may
    /// since have moved to a newer image.
    package var named: [String]
    /// The image references in the services' current and previous specs.
    package var wanted: [String]

    package init(used: Set<String>, named: [String] = [], wanted: [String]) {
        self.used = used
        self.named = named
        self.wanted = wanted
    }

    /// Returns the removable images that have been unused for `grace` seconds, least recently used first.
    package func choose(from images: [HostImage], now: Date, grace: Int) -> [HostImage] {
        let references = (wanted + named).map(ImageReference.init)
        let tags = Set(references.compactMap(\.tag))
        let digests = Set(references.compactMap(\.digest))
        return images.filter { image in
            !used.contains(image.id) && !isNamed(image, tags, digests)
                // Require the image to have been unused for `grace` seconds. If a wrong clock recorded a future time,
                // the image is simply kept longer.
                && now.timeIntervalSince(image.unusedSince) >= Double(grace)
        }.sorted { ($0.unusedSince, $0.created, $0.id) < ($1.unusedSince, $1.created, $1.id) }
    }

    /// Whether a container or service refers to the image by any of its tags or digests, or by its ID.
    private func isNamed(_ image: HostImage, _ tags: Set<String>, _ digests: Set<String>) -> Bool {
        let own = (image.tags + image.digests).map(ImageReference.init)
        if own.contains(where: { $0.tag.map(tags.contains) ?? false }) { return true }
        if own.contains(where: { $0.digest.map(digests.contains) ?? false }) || digests.contains(image.id) {
            return true
        }
        return (wanted + named).contains { Self.isShortened($0, of: image.id) }
    }

    /// Whether `name` is a prefix of the image ID, which Docker accepts as in `docker run 3f2a9c`.
    private static func isShortened(_ name: String, of id: String) -> Bool {
        let digits = id.split(separator: ":").last ?? ""
        return name.count >= 4 && name.allSatisfy(\.isHexDigit) && digits.hasPrefix(name.lowercased())
    }
}
