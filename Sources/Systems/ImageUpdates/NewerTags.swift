package import Estate

/// The tags of an image's repository that have the same form as the running one, and are not older.
package struct NewerTags: Sendable, Equatable {
    private let repository: String
    /// The tags, highest first. The last one was running when the registry listed them.
    private let tags: [String]

    package init(than image: ImageReference, among listed: [String]) {
        // A date such as `20240329` has the form of the tag `3`, but is no successor of it.
        let isDate = { (tag: String) -> Bool in (Self.major(of: tag) ?? 0) >= 1_000_000 }
        let higher: [String] = Self.higher(than: image.version, among: listed)
        repository = image.repository
        tags = higher.filter { isDate($0) == isDate(image.version) } + [image.version]
    }

    /// Whether the image's tag has a version number, without which no other tag can be newer.
    package static func canExist(for image: ImageReference) -> Bool { TagRange.Version(image.version) != nil }

    /// Returns the tags that are newer than the image, highest first. Returns nil if this list cannot tell, because the
    /// service has moved to an older or unrelated image since.
    package func after(_ image: ImageReference) -> [String]? {
        guard image.repository == repository, tags.contains(image.version) else { return nil }
        return Self.higher(than: image.version, among: tags)
    }

    static func major(of tag: String) -> Int? { TagRange.Version(tag)?.numbers.first }

    private static func higher(than tag: String, among tags: [String]) -> [String] {
        TagRange("x")?.newer(among: tags, than: tag) ?? []
    }
}

extension UpdateStatus {
    /// Records the registry's newer tags, so that an image that has some is not called current.
    ///
    /// - Parameter tags: the tags, highest first.
    package mutating func note(newerTags tags: [String]) {
        guard let highest = tags.first else { return }
        if state == .current { state = .outdated }
        let offered: String = ImageReference(new?.image ?? "").version
        guard highest != offered else { return }
        let major: Int? = NewerTags.major(of: ImageReference(image).version)
        let isMajor: Bool = NewerTags.major(of: highest) != major
        higherTag = highest
        isHigherMajor = isMajor
        let minor: String? = tags.first { NewerTags.major(of: $0) == major }
        if isMajor, minor != offered { higherMinorTag = minor }
    }

    /// Records why it is unknown whether the registry has newer tags.
    package mutating func note(tagProblem problem: String) {
        guard state == .current else { return }
        state = .unchecked
        reason = problem
    }

    /// Names the versions that only a new `image` line leads to, or is nil if there are none.
    package var higherVersions: String? {
        guard let higherTag else { return nil }
        guard isHigherMajor == true else { return "version \(higherTag)" }
        let major: String = "the new major version \(higherTag)"
        return higherMinorTag.map { "version \($0) and \(major)" } ?? major
    }
}
