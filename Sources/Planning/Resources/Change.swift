/// The change that one resource needs, described for the operator who approves the plan.
package struct Change: Sendable, Equatable, Codable {
    package enum Action: String, Sendable, Codable {
        case create, change, remove, restart, reload
    }

    package var action: Action
    /// A short clause such as `install docker.io, caddy` or `restart`.
    package var summary: String
    /// The reasons for the change and its details, one line each.
    package var details: [String]
    /// The diff of the content. It is empty if there is nothing to compare or the content is secret.
    package var diff: [DiffLine]
    /// A warning about the data loss or interruption that the change causes.
    package var caution: String?
    /// Whether the change is applied to one host at a time, waiting until each is ready again.
    package var oneAtATime: Bool
    /// Whether the content changes, so that units must read it again. It is false if only the mode or owner changes.
    package var isOfContent: Bool
    /// For a stack, each service's image pinned to the planned digest. These are deployed even if the tags have moved
    /// since.
    package var images: [String: String]?
    /// The new images that could migrate a stack's data, by service. `trivet update rollback` can undo them.
    package var riskyImages: [String: String]?
    /// The agent's instructions for deploying a stack. This is nil until the command has announced the release.
    package var release: ReleaseTerms?
    /// For a stack, the privileges that its services gain or lose.
    package var privileges: [PrivilegeChange]?
    /// For a stack that needs no deployment, the services that only get a new registry login.
    package var loginUpdates: [String]?
    /// The packages that an installation may remove. It removes no other.
    package var removedPackages: [String]?

    package init(
        _ action: Action,
        _ summary: String,
        details: [String] = [],
        diff: [DiffLine] = [],
        caution: String? = nil,
        oneAtATime: Bool = false,
        isOfContent: Bool = true
    ) {
        self.action = action
        self.summary = summary
        self.details = details
        self.diff = diff
        self.caution = caution
        self.oneAtATime = oneAtATime
        self.isOfContent = isOfContent
    }
}

/// One line of a diff.
package struct DiffLine: Sendable, Equatable, Codable {
    package enum Mark: String, Sendable, Codable {
        case same = " "
        case gone = "-"
        case new = "+"
    }
    package var mark: Mark
    package var text: String

    package init(_ mark: Mark, _ text: String) {
        self.mark = mark
        self.text = text
    }
}

/// Computes a line-based diff of two texts, with a few lines of context.
package enum Diff {
    package static func lines(from old: String, to new: String, context: Int = 2) -> [DiffLine] {
        let before = old.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
        let after = new.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
        return trimmed(merged(before, after), context: context)
    }

    private static func merged(_ before: [String], _ after: [String]) -> [DiffLine] {
        var gone: Set<Int> = []
        var new: Set<Int> = []
        for change in after.difference(from: before) {
            switch change {
            case .remove(let offset, _, _): gone.insert(offset)
            case .insert(let offset, _, _): new.insert(offset)
            }
        }
        var lines: [DiffLine] = []
        var left = 0
        var right = 0
        while left < before.count || right < after.count {
            if gone.contains(left) {
                lines.append(DiffLine(.gone, before[left]))
                left += 1
            } else if new.contains(right) {
                lines.append(DiffLine(.new, after[right]))
                right += 1
            } else {
                lines.append(DiffLine(.same, after[right]))
                left = left + 1
                right = right + 1
            }
        }
        return lines
    }

    private static func trimmed(_ lines: [DiffLine], context: Int) -> [DiffLine] {
        let changed = lines.indices.filter { lines[$0].mark != .same }
        let kept = changed.reduce(into: Set<Int>()) { kept, index in
            kept.formUnion(max(0, index - context)...min(lines.count - 1, index + context))
        }
        return lines.indices.filter(kept.contains).map { lines[$0] }
    }
}
