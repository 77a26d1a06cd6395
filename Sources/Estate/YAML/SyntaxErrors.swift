import Escaping

extension FaultList {
    /// Records a YAML syntax error with libyaml's message and a likely fix.
    func add(syntaxError error: YAMLEvents.Failure, in text: String) {
        // Report an unclosed quote where it opens, which is more useful than the end of the file.
        let position = error.problem.contains("end of stream") ? error.begin ?? error.position : error.position
        let remedy = Self.remedy(for: error.problem, line: TextPositions.line(position.line, of: text))
        add("the file is not valid YAML: \(error.problem)", remedy, at: position)
    }

    private static func remedy(for problem: String, line: String) -> String {
        let start = line.prefix { $0 == " " || $0 == "\t" }
        if start.contains("\t") || problem.contains("cannot start any token") && line.contains("\t") {
            return "indent with spaces: YAML does not allow tabs"
        }
        if line.hasBytePrefix("```") {
            return "remove the lines that begin with ```: they are Markdown code fences"
        }
        if problem.contains("expected alphabetic or numeric"), line.containsBytes("*") {
            return "put a value that starts with `*` in quotes, such as `\"*/5 * * * *\"`"
        }
        if problem.contains("cannot start any token") { return "put the value in quotes" }
        if problem.contains("mapping values are not allowed") {
            return "check the indentation, and quote any value that contains `: `"
        }
        if problem.contains("could not find expected ':'") { return "use `key: value`, with a space after the colon" }
        if problem.contains("did not find expected") {
            return "check the indentation and brackets: keys of one mapping must begin in the same column"
        }
        if problem.contains("unexpected end of stream") { return "close the quotes that begin here" }
        if problem.contains("another document") { return "keep one document in the file: remove the `---`" }
        if problem.contains("undefined alias") {
            return
                "define it with `&name` before it is used, here or in an earlier file: `compose: [common.yaml, compose.yaml]`"
        }
        return "correct the YAML here"
    }
}
