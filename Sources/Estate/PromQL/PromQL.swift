import Escaping

/// Checks the syntax and types of queries. It accepts everything that Prometheus 2.42 or 2.53 accepts.
///
/// Regular expressions and a few rare mistakes are left to `promtool` on the hosts.
package enum PromQL {
    enum Stop: Error {
        /// The text continues a sentence that starts with "the query".
        case mistake(String)
        case tooDeep
    }

    /// Describes the first mistake, as in "is empty". Returns nil if there is none, or if the query is nested too
    /// deeply to tell.
    package static func problem(in query: String) -> String? {
        do {
            try Parser.check(Lexer.tokens(of: query))
            return nil
        } catch Stop.mistake(let text) {
            return text
        } catch {
            return nil
        }
    }

    /// Whether Prometheus accepts a duration. Its units must be in descending order.
    static func isDuration(_ text: String) -> Bool {
        var units: ArraySlice<String> = ["y", "w", "d", "h", "m", "s", "ms"]
        for unit in text.splitBytes(atAnyOf: "0123456789") {
            guard let index = units.firstIndex(of: unit) else { return false }
            units = units.suffix(from: index + 1)
        }
        guard let first = text.utf8.first, let last = text.utf8.last else { return false }
        return text == "0" || (Names.isDigit(first) && !Names.isDigit(last))
    }

    static func require(_ condition: Bool, else mistake: @autoclosure () -> String) throws {
        guard condition else { throw Stop.mistake(mistake()) }
    }
}
