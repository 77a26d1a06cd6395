import Escaping

/// Validates volume names by Docker's rules.
package enum VolumeName {
    /// Accepts a letter or digit followed by letters, digits, `_`, `.` and `-`, which rules out path traversal.
    package static func isValid(_ name: String) -> Bool {
        guard let first = name.utf8.first, first.isAlphanumeric, name.utf8.count <= 200 else { return false }
        return name.utf8.allSatisfy { $0.isAlphanumeric || "_.-".utf8.contains($0) }
    }
}

/// The directory name of a volume in the trash: `NAME@SECONDS`, with the Unix time of its removal.
package struct TrashName: Sendable, Equatable, Comparable {
    package var name: String
    package var seconds: Int

    package init(name: String, seconds: Int) {
        self.name = name
        self.seconds = seconds
    }

    package init?(_ text: String) {
        let parts = text.split(separator: "@", omittingEmptySubsequences: false)
        guard parts.count == 2, let seconds = Int(parts[1]), seconds >= 0, VolumeName.isValid(String(parts[0])) else {
            return nil
        }
        self.init(name: String(parts[0]), seconds: seconds)
    }

    package var text: String { "\(name)@\(seconds)" }

    package func isDue(now: Int, keepDays: Int) -> Bool { now >= seconds + keepDays * 86400 }

    package static func < (left: TrashName, right: TrashName) -> Bool {
        (left.name, left.seconds) < (right.name, right.seconds)
    }
}
