import Estate

/// An image that something depends on.
package struct ImageUse: Sendable, Equatable, Codable {
    package var image: String
    /// Names the user in messages, such as `the service site_web`.
    package var user: String

    package init(_ image: String, by user: String) {
        self.image = image
        self.user = user
    }
}

/// A request to remove images from the estate's registry.
package struct ImageRemoval: Sendable, Codable {
    /// The tags to remove, such as `site:1`. Without any, all images that nothing needs are removed.
    package var tags: [String]
    /// The images in the operator's Compose files, which may not be deployed yet.
    package var uses: [ImageUse]
    package var isDryRun: Bool
    /// The operator who asks and holds the estate's lock, or nil for the automatic cleanup.
    package var who: String?

    package init(tags: [String] = [], uses: [ImageUse] = [], isDryRun: Bool = false, who: String? = nil) {
        self.tags = tags
        self.uses = uses
        self.isDryRun = isDryRun
        self.who = who
    }
}

/// The result of an ``ImageRemoval``.
package struct RemovedImages: Sendable, Equatable, Codable {
    /// The removed tags, as `name:tag`.
    package var tags: [String]
    /// The removed images, as `name@digest`.
    package var images: [String]
    /// The freed space.
    package var bytes: Int
    package var isDryRun: Bool

    package var isEmpty: Bool { tags.isEmpty && images.isEmpty && bytes == 0 }

    package var summary: String {
        guard !isEmpty else { return "the registry has nothing to remove" }
        var what = images.count == 1 ? "1 image" : "\(images.count) images"
        if !tags.isEmpty { what = tags.count == 1 ? "1 tag and \(what)" : "\(tags.count) tags and \(what)" }
        return "\(isDryRun ? "would remove" : "removed") \(what), freeing \(ByteCount.text(bytes))"
    }
}
