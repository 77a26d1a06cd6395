import Escaping
import Glibc

/// The rules of a `.dockerignore` (docs.docker.com/build/concepts/context/#dockerignore-files).
struct IgnoreRules: Sendable, Equatable {
    private struct Rule: Sendable, Equatable {
        var parts: [String]
        /// Whether the rule starts with `!`, which includes files that an earlier rule excludes.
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

    /// Whether a `!` rule can include something below an excluded directory.
    func mayInclude(below directory: [String]) -> Bool {
        // The rule that excludes the directory also overrides all earlier rules for its contents.
        let later = rules.reversed().prefix(while: { !Self.fits($0.parts, directory) })
        return later.contains { $0.isException && Self.leads($0.parts, into: directory) }
    }

    /// Whether a path is excluded. The last matching rule wins.
    ///
    /// - Parameter path: the path's components, relative to the build directory.
    func excludesPath(_ path: [String]) -> Bool {
        rules.last { Self.fits($0.parts, path) }.map { !$0.isException } ?? false
    }

    /// Splits a pattern component that starts with `**`, so that `**.log` means `**/*.log`.
    private static func parts(of name: String) -> [String] {
        guard name.hasPrefix("**"), name != "**" else { return [name] }
        return ["**", String(name.dropFirst())]
    }

    /// Whether the start of the rule matches the directory, so that its rest may match something below.
    private static func leads(_ rule: [String], into directory: [String]) -> Bool {
        for (part, name) in zip(rule, directory) {
            if part == "**" { return true }
            guard unsafe fnmatch(part, name, 0) == 0 else { return false }
        }
        return true
    }

    /// Whether the rule matches the path or one of its parent directories.
    private static func fits(_ rule: [String], _ path: [String]) -> Bool {
        // The possible counts of path components that the rule has consumed so far, in ascending order.
        var matched = [0]
        for part in rule {
            // Even `**` needs a remaining component, because a trailing `**` matches only a directory's contents.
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
