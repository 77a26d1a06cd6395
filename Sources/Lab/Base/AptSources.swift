/// Derives the APT sources for a lab's base system from this machine's sources, substituting the Debian release.
package enum AptSources {
    /// The URI and suites of one APT source, in either the deb822 or the one-line format.
    package struct Source: Sendable, Equatable {
        package var uri: String
        package var suites: [String]

        package init(uri: String, suites: [String]) {
            self.uri = uri
            self.suites = suites
        }
    }

    /// The suffixes that form a release's suite names, as in `trixie-security`.
    private static let companions = ["", "-updates", "-security"]

    /// Returns source lines for `mmdebstrap`, with the `main` component only. The result is empty if no source uses
    /// this machine's release, whose codename is `machine`.
    package static func lines(_ sources: [Source], machine: String, release: Release) -> [String] {
        var lines: [String] = []
        for source in sources {
            for companion in companions where source.suites.contains(machine + companion) {
                let line = "deb \(source.uri) \(release)\(companion) main"
                if !lines.contains(line) { lines.append(line) }
            }
        }
        return lines
    }

    /// Parses a `*.sources` file, which consists of stanzas separated by blank lines.
    package static func deb822(_ text: String) -> [Source] {
        var sources: [Source] = []
        var fields: [String: [String]] = [:]
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) + [Substring()] {
            if line.allSatisfy(\.isWhitespace) {
                sources += Self.sources(of: fields)
                fields = [:]
            } else if !line.hasPrefix("#"), let colon = line.firstIndex(of: ":"), line.first?.isWhitespace == false {
                fields[line[..<colon].lowercased()] = words(line[line.index(after: colon)...])
            }
        }
        return sources
    }

    private static func sources(of fields: [String: [String]]) -> [Source] {
        guard fields["types", default: []].contains("deb"), fields["enabled"] != ["no"] else { return [] }
        return fields["uris", default: []].map { Source(uri: $0, suites: fields["suites", default: []]) }
    }

    /// Parses a `*.list` file, whose lines have the form `deb [options] URI SUITE COMPONENT…`.
    package static func oneLine(_ text: String) -> [Source] {
        text.split(separator: "\n").compactMap { line in
            guard line.hasPrefix("deb ") else { return nil }
            var rest = words(line.dropFirst(4))
            if rest.first?.hasPrefix("[") == true {
                guard let end = rest.firstIndex(where: { $0.hasSuffix("]") }) else { return nil }
                rest.removeSubrange(...end)
            }
            return rest.count >= 2 ? Source(uri: rest[0], suites: [rest[1]]) : nil
        }
    }

    private static func words(_ text: Substring) -> [String] {
        text.split(whereSeparator: \.isWhitespace).map(String.init)
    }
}
