import Escaping
import Glibc

/// The rules of a `.dockerignore` (docs.docker.com/build/concepts/context/#dockerignore-files).
struct IgnoreRules: Sendable, Equatable {
    private struct Rule: Sendable, Equatable {
        var parts: [String]
        /// `!NAME`: stays although an earlier rule leaves it out.
        var isException = false
    }

    private let rules: [Rule]

    init(_ text: String) {
        rules = text.split(whereSeparator: \.isNewline).filter { !$0.hasPrefix("#") }.compactMap { line in
            var pattern = line.trimmed
            let isException = pattern.first == "!"
            if isException { pattern = pattern.dropFirst().trimmed }
            let parts = pattern.splitBytes(at: "/").filter { $0 != "." }.flatMap(Self.parts)
            return parts.isEmpty ? nil : Rule(parts: parts, isException: isException)
        }
    }

    /// Whether something may stay of a directory that is left out.
    var hasExceptions: Bool { rules.contains(where: \.isException) }

    /// - Parameter path: from the directory of the file, name by name. The last rule that fits counts.
    func leaveOut(_ path: [String]) -> Bool {
        rules.last { Self.fits($0.parts, path) }.map { !$0.isException } ?? false
    }

    /// `**.log` is `**/*.log`.
    private static func parts(of name: String) -> [String] {
        guard name.hasPrefix("**"), name != "**" else { return [name] }
        return ["**", String(name.dropFirst())]
    }

    /// A rule that matches a directory matches everything in it.
    private static func fits(_ rule: [String], _ path: [String]) -> Bool {
        // The numbers of names that the rule so far can have matched, in ascending order.
        var matched = [0]
        for part in rule {
            // `**` needs a name too: at the end, it stands for the contents of a directory.
            guard let least = matched.first, least < path.count else { return false }
            if part == "**" {
                matched = Array(least..<path.count)
            } else {
                matched = matched.filter { unsafe $0 < path.count && fnmatch(part, path[$0], 0) == 0 }.map { $0 + 1 }
            }
        }
        return !matched.isEmpty
    }
}

extension Substring {
    fileprivate var trimmed: Substring {
        let start = drop(while: \.isWhitespace)
        return start.prefix(upTo: start.lastIndex { !$0.isWhitespace }.map(start.index(after:)) ?? start.startIndex)
    }
}
