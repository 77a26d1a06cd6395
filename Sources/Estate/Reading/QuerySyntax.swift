/// Finds the mistakes in a PromQL query that no version of Prometheus accepts.
///
/// Functions and types differ between versions, so `promtool` checks them on the hosts.
enum QuerySyntax {
    /// Reads a query, and records an error if it cannot be valid.
    static func read(_ cursor: Cursor) -> String? {
        guard let query = cursor.text("a PromQL query in quotes, such as `\"queue_length > 100\"`") else { return nil }
        guard let mistake = problem(in: query) else { return query }
        cursor.fault("the query \(mistake)", "correct the query, and try it with `trivet metrics QUERY`")
        return nil
    }

    private static func problem(in query: String) -> String? {
        guard let code = removingStringsAndComments(query) else { return "has a quote that is never closed" }
        guard let last = code.last else { return "is empty" }
        let openers = Array("([{".utf8)
        let closers = Array(")]}".utf8)
        var expected: [UInt8] = []
        for (index, byte) in code.enumerated() {
            if let kind = openers.firstIndex(of: byte) { expected.append(closers[kind]) }
            let isStrayCloser = closers.contains(byte) && expected.popLast() != byte
            if isStrayCloser || byte == UInt8(ascii: "$") { return "has an unexpected `\(Unicode.Scalar(byte))`" }
            let isInSelector = expected.last == UInt8(ascii: "}")
            if !isInSelector, isSingleEqualsSign(at: index, in: code) { return "compares with `=` instead of `==`" }
        }
        if let missing = expected.last { return "is missing a `\(Unicode.Scalar(missing))`" }
        return "+-*/%^<>=,@".utf8.contains(last) ? "is incomplete after `\(Unicode.Scalar(last))`" : nil
    }

    private static func isSingleEqualsSign(at index: Int, in code: [UInt8]) -> Bool {
        let sign = UInt8(ascii: "=")
        guard code[index] == sign, code.dropFirst(index + 1).first != sign else { return false }
        return index == 0 || !"=!<>".utf8.contains(code[index - 1])
    }

    /// Removes comments and whitespace, and reduces each string to one quote. Returns nil if a string does not end.
    private static func removingStringsAndComments(_ query: String) -> [UInt8]? {
        let quotes = Array("\"'`".utf8)
        var rest = Array(query.utf8)[...]
        var code: [UInt8] = []
        while let byte = rest.popFirst() {
            if byte == UInt8(ascii: "#") {
                rest = rest.drop { !"\r\n".utf8.contains($0) }
            } else if byte > UInt8(ascii: " ") {
                code.append(byte)
            }
            guard quotes.contains(byte) else { continue }
            let hasEscapes = byte != UInt8(ascii: "`")
            while true {
                guard let next = rest.popFirst() else { return nil }
                if next == byte { break }
                if hasEscapes, next == UInt8(ascii: "\\") { rest = rest.dropFirst() }
            }
        }
        return code
    }
}
