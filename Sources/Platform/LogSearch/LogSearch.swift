package import Planning

/// A search for a regular expression in containers' logs.
package struct LogSearch: Sendable, Equatable {
    package static let patternLimit = 1000
    package static let lineLimit = 1000
    /// The number of seconds without progress after which the search of one log is given up.
    package static let patience = 60

    package var pattern: String
    package var ignoresCase = false
    /// The stacks, services, hosts or containers to search. An empty list selects all containers.
    package var names: [String] = []
    package var range = LogRange()
    /// The time after which each host stops searching, or nil to search as long as there is progress.
    package var seconds: Int?

    package init(pattern: String) { self.pattern = pattern }

    /// The number of newest matches to return.
    package var limit: Int { range.tail ?? Self.lineLimit }

    /// Describes the limits that the search exceeds. Only `grep` can check the pattern's syntax.
    package var fault: String? {
        var faults: [String] = []
        let isOneLine = !pattern.utf8.contains(0) && !pattern.utf8.contains(UInt8(ascii: "\n"))
        if !isOneLine || !(1...Self.patternLimit).contains(pattern.utf8.count) {
            faults.append("the pattern must be one line of 1 to \(Self.patternLimit) bytes")
        }
        if !(1...Self.lineLimit).contains(limit) { faults.append("a search shows 1 to \(Self.lineLimit) lines") }
        if let seconds, !(1...86_400).contains(seconds) { faults.append("the timeout must be 1 to 86400 seconds") }
        return faults.isEmpty ? nil : faults.joined(separator: ", and ")
    }

    /// A command that fails if the pattern is not a valid regular expression.
    package var syntaxCheck: Command { command(container: "", depth: nil, within: Double(Self.patience)) }

    /// Builds the command whose output ``LogScan`` reads. It keeps one extra match, which shows that there are more.
    ///
    /// - Parameters:
    ///   - depth: the number of newest lines to search, or nil for the whole log.
    ///   - seconds: the time limit, or nil to run as long as there is progress.
    package func command(container: String, depth: Int?, within seconds: Double?) -> Command {
        let script = String(decoding: PackageResources.search_sh, as: UTF8.self)
        let caseOption = ignoresCase ? "--ignore-case" : "--no-ignore-case"
        let tail: String = depth.map { String($0) } ?? "all"
        let since: String = range.since?.seconds ?? "0"
        let until: String = range.until?.seconds ?? "1e11"
        // `timeout` ends the whole pipeline, whereas the command's own timeout would end only the shell. With a
        // limit of 0, it only passes on signals.
        let launcher: [String] = [String(seconds ?? 0), "nice", "-n", "19", "bash", "-c", script, "search"]
        let values: [String] = [pattern, caseOption, container, tail, since, until, String(limit + 1)]
        let arguments: [String] = launcher + values
        guard let seconds else { return Command("timeout", arguments, timeout: Double(Self.patience)).whileProgressing }
        return Command("timeout", arguments, timeout: seconds + 2)
    }
}
