import Planning

/// The result of sending the same requests to the old server and to a throwaway copy in the estate.
package struct RehearsalReport: Sendable, Equatable, Codable {
    /// The URLs that were requested on both sides.
    package var compared: [String] = []
    /// The URLs that were not requested on the old server, because they could change data.
    package var skipped: [String] = []
    package var differences: [PageDifference] = []
    /// The responses that the application must give after the cut-over.
    package var expectations: [PageExpectation] = []

    /// The last lines of the copy's error output by service, if a page or a service has failed.
    package var errorOutput: [String: [String]]?

    package init() {}

    package var decisions: [MoveDecision] {
        differences.map { MoveDecision(name: $0.name, text: "\($0.subject) \($0.kind.explanation)".visible) }
    }

    /// Returns a summary, followed by a table with both sides of each difference.
    package func lines(accepting accepted: [String]) -> [String] {
        let found = differences.count == 1 ? "1 difference" : "\(differences.count) differences"
        var lines = ["The rehearsal compared \(compared.count) requests and found \(found)."]
        if compared.isEmpty, differences.isEmpty {
            lines = ["The application started in the rehearsal. It has no route whose pages could be compared."]
        }
        lines += skipped.map { "  \($0.visible) was not sent to the old server, because it could change data." }
        guard !differences.isEmpty else { return lines }
        var rows = [["NAME", "REQUEST", "OLD SERVER", "ESTATE"]]
        for difference in differences {
            let name = difference.name + (accepted.contains(difference.name) ? " (accepted)" : "")
            rows.append([name, difference.subject.visible, difference.old.visible, difference.new.visible])
        }
        lines += Self.aligned(rows)
        for (service, output) in (errorOutput ?? [:]).sorted(by: { $0.key < $1.key }) {
            lines += ["The last errors of \(service) in the copy:"] + output.map { "  \($0.visible)" }
        }
        return lines + ["The copy could not reach the Internet or other stacks. Pages that need them can differ."]
    }

    private static func aligned(_ rows: [[String]]) -> [String] {
        let widths: [Int] = (0..<3).map { column in rows.map { $0[column].count }.max() ?? 0 }
        return rows.map { (row: [String]) -> String in
            let cells: [String] = zip(row, widths).map { $0 + String(repeating: " ", count: $1 - $0.count + 2) }
            return "  " + cells.joined() + row[3]
        }
    }
}

/// A request that is repeated after the cut-over, before the old server forwards any visitor.
package struct PageExpectation: Sendable, Equatable, Codable {
    package var request: PageRequest
    /// The responses of the old server and of the copy. They differ only if the operator has accepted that.
    package var allowed: [PageHead]

    package init(_ request: PageRequest, allowed: [PageHead]) {
        self.request = request
        self.allowed = allowed.filter { $0.status != 0 }
    }

    /// Describes what is wrong with a response, or returns nil. Without a known response, only server errors count.
    package func problem(with head: PageHead) -> String? {
        let isExpected = allowed.contains { expected in
            // The edge adds a content type to a response that has none.
            let hasType = expected.contentType == nil || expected.contentType == head.contentType
            return hasType && expected.status == head.status && expected.location == head.location
        }
        guard allowed.isEmpty ? head.isBroken : !isExpected else { return nil }
        return "\(request.url) returns \(head) in the estate (old server: \(allowed.first?.description ?? "unknown"))"
    }
}
