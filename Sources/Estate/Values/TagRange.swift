/// The range of image tags that a service may be updated to, such as `1.x`.
package struct TagRange: Sendable, Equatable, Codable {
    /// An image tag parsed as a version number, such as `v1.2.3-alpine`.
    package struct Version: Sendable {
        package var numbers: [Int]
        /// The tag without its numbers, such as `v..-alpine`. Only tags with the same form are comparable.
        var form: String

        package init?(_ tag: String) {
            let rest = tag.trimmingPrefix("v")
            let digits = rest.prefix { $0.isNumber || $0 == "." }
            let parts = digits.split(separator: ".", omittingEmptySubsequences: false)
            let suffix = rest.dropFirst(digits.count)
            numbers = parts.compactMap { Int($0) }
            form = "\(tag.prefix(tag.count - rest.count))\(digits.filter { $0 == "." })\(suffix)"
            // Reject digits that are directly followed by a letter, because the tag may be a commit hash.
            guard numbers.count == parts.count, suffix.first?.isLetter != true else { return nil }
        }
    }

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
        return new.form == old.form && new.numbers.starts(with: fixed) && old.numbers.starts(with: fixed)
            && !new.numbers.lexicographicallyPrecedes(old.numbers)
    }

    package func highest(of tags: [String], from floor: String) -> String {
        tags.reduce(floor) { allows($1, from: $0) && !allows($0, from: $1) ? $1 : $0 }
    }
}
