extension TagRange {
    /// An image tag parsed as a version, such as `v1.2.3-alpine`, `pg16` or `4.0.15-ls289`.
    package struct Version: Sendable {
        /// The words that introduce a build number. Any other word with a number, such as `pg16`, names a variant.
        private static let buildWords = ["ls", "r", "rev", "b", "build", "p", "patch", "alpha", "beta", "rc"]
        /// The words that introduce an identifier, which has no order.
        private static let identifierWords = ["sha", "sha256", "git", "commit", "pr", "mr"]
        private static let neutralPrefixes = ["", "v", "version", "versionv", "release", "releasev"]

        package var numbers: [Int] = []
        /// Whether the numbers are certainly the application's version, unlike those of `php8.2-apache`.
        package var isOfApplication = false
        /// Whether the numbers belong to a name, as in `pg16` or `php8.2-apache`.
        package var isOfVariant = false
        /// The build numbers after the version, in which a commit hash counts as zero.
        var builds: [Int] = []
        /// The parts that contain a number but must stay the same, such as `alpine3.20`.
        var variants: [String] = []
        /// The tag without its version and build numbers. Only tags with the same form are comparable.
        var form = ""

        package init?(_ tag: String) {
            let parts = TagPart.all(in: tag)
            let bare = parts.firstIndex { $0.isVersion && $0.isBare }
            guard let start = bare ?? parts.firstIndex(where: \.isVersion) else { return nil }
            for part in parts[..<start] {
                let isUnreadableVersion = part.word.isEmpty && !part.isHash
                if isUnreadableVersion || Self.identifierWords.contains(part.text) { return nil }
                if part.isHash { form += "\(part.separator)@" } else { keep(part) }
            }
            numbers = parts[start].numbers
            form += parts[start].separator + parts[start].word
            let prefix: String = form.lowercased().filter(\.isLetter)
            isOfApplication = Self.neutralPrefixes.contains(prefix)
            isOfVariant = bare == nil && !isOfApplication
            form += "(\(numbers.count))"
            var acceptsNumber = true
            for part in parts.dropFirst(start + 1) {
                let isBuild = addBuild(part, acceptsNumber: acceptsNumber)
                if !isBuild { keep(part) }
                acceptsNumber = isBuild || Self.buildWords.contains(part.text)
            }
        }

        func precedes(_ other: Version) -> Bool {
            if numbers != other.numbers { return numbers.lexicographicallyPrecedes(other.numbers) }
            return builds.lexicographicallyPrecedes(other.builds)
        }

        private mutating func keep(_ part: TagPart) {
            form += part.separator + part.text
            if part.word != part.text { variants.append(part.text) }
        }

        /// Records a part that changes with every build, and returns false for any other part.
        ///
        /// - Parameter acceptsNumber: whether a short number counts builds here, as in `1.2-3` but not `1.2-debian-12`.
        private mutating func addBuild(_ part: TagPart, acceptsNumber: Bool) -> Bool {
            // Timestamps and hashes share a form, because a hash may consist of digits alone.
            if part.isHash {
                builds.append(Int(part.text) ?? 0)
                form += "\(part.separator)@"
                return true
            }
            let word: String = part.word.filter(\.isLetter)
            let isCounter = word.isEmpty ? acceptsNumber : Self.buildWords.contains(word)
            guard isCounter, part.numbers.count == 1 else { return false }
            builds += part.numbers
            form += "\(part.separator)\(part.word)#"
            return true
        }
    }
}

/// The text between two separators of an image tag, such as `ls289` in `4.0.15-ls289`.
private struct TagPart {
    var separator = ""
    var text = ""

    /// Splits a tag at hyphens and underscores, and at the `T` and `Z` of a timestamp.
    static func all(in tag: String) -> [TagPart] {
        var parts: [TagPart] = []
        var part = TagPart()
        for character in tag {
            let isInTimestamp = "TZ".contains(character) && Int(part.text) != nil
            let isText = character.isLetter || character.isNumber || character == "."
            if isText, !isInTimestamp {
                part.text.append(character)
            } else {
                parts.append(part)
                part = TagPart(separator: String(character))
            }
        }
        return parts + [part]
    }

    /// The text before the first digit.
    var word: String { String(text.prefix { !$0.isNumber }) }

    /// The dotted numbers after the word. It is empty if anything else follows the word.
    var numbers: [Int] {
        let pieces = text.dropFirst(word.count).split(separator: ".", omittingEmptySubsequences: false)
        let values: [Int] = pieces.compactMap { Int($0) }
        return values.count == pieces.count ? values : []
    }

    /// Whether the part may be a commit hash. `git describe` puts a `g` before it.
    var isHash: Bool {
        let digits = text.dropFirst(text.hasPrefix("g") ? 1 : 0)
        return digits.count >= 7 && digits.allSatisfy(\.isHexDigit)
    }

    var isVersion: Bool { !numbers.isEmpty && (word.isEmpty || !isHash) }

    /// Whether the numbers are not attached to a name, as they are in `amd64`.
    var isBare: Bool { word.isEmpty || word == "v" || word.hasSuffix(".") }
}
