/// The range of image tags that a service may be updated to, such as `1.x`.
package struct TagRange: Sendable, Equatable, Codable {
    private var fixed: [Int]

    package init?(_ text: String) {
        let parts = text.trimmingPrefix("v").split(separator: ".", omittingEmptySubsequences: false)
        fixed = parts.prefix { $0.allSatisfy(\.isNumber) }.compactMap { Int($0) }
        guard fixed.count < parts.count, parts.dropFirst(fixed.count).allSatisfy({ $0 == "x" }) else { return nil }
    }

    /// Whether an update from `floor` to `tag` is allowed. Both must be in the range and have the same format, and
    /// `tag` must not be older.
    package func allows(_ tag: String, from floor: String) -> Bool {
        guard let new = Version(tag), let old = Version(floor) else { return false }
        return tag == floor ? old.numbers.starts(with: fixed) : leads(from: old, to: new)
    }

    /// Returns the tags that `floor` may be updated to, highest first.
    package func newer(among tags: [String], than floor: String) -> [String] {
        guard let old = Version(floor) else { return [] }
        var found: [(tag: String, version: Version)] = []
        for tag in tags {
            if let new = Version(tag), leads(from: old, to: new) { found.append((tag, new)) }
        }
        found.sort { $1.version.precedes($0.version) }
        return found.map { $0.tag }
    }

    /// Whether the range leaves any number of the version free to grow.
    func canAdvance(_ version: Version) -> Bool { version.numbers.count > fixed.count || !version.builds.isEmpty }

    /// Returns the advice for tags of which none is within a range.
    static func remedy(for tags: [String]) -> String {
        let advice = "set the image to the lowest version that you accept, such as `image: app:1.2` for `1.x`"
        guard let tag = tags.first, tags.allSatisfy({ Version($0) == nil }) else { return advice }
        return
            "Trivet finds no version number in `\(tag)`; remove `tags` to follow new builds of this tag, or \(advice)"
    }

    private func leads(from old: Version, to new: Version) -> Bool {
        new.form == old.form && new.numbers.starts(with: fixed) && old.numbers.starts(with: fixed) && old.precedes(new)
    }
}
