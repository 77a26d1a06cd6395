import Escaping

/// Expands `$VAR`, `${VAR}`, `${VAR:-default}`, `${VAR:?message}`, `${VAR:+other}` and `$$` as Compose does.
///
/// Malformed references are reported and left unchanged. A dollar sign that is not followed by a name is literal.
package struct Interpolation {
    package enum Problem: Equatable {
        case unset(String)
        case required(String, message: String)
        case malformed(String)
    }

    /// The maximum nesting depth of defaults such as `${A:-${B}}`. Real files stay far below it.
    private static let maximumDepth = 20
    /// The number of bytes that each variable reference adds to the size counted against a stack's input limit. This
    /// fixed cost stops files with huge numbers of empty variables, which still take time to expand.
    private static let costOfVariable = 32

    /// Counts inserted or scanned bytes towards the input size limit. Returns false when the expansion must stop.
    let spend: (Int) -> Bool
    let lookup: (String) -> String?
    let report: (Problem) -> Void
    var depth = 0

    package init(
        spend: @escaping (Int) -> Bool,
        lookup: @escaping (String) -> String?,
        report: @escaping (Problem) -> Void,
        depth: Int = 0
    ) {
        self.spend = spend
        self.lookup = lookup
        self.report = report
        self.depth = depth
    }

    package func expand(_ text: String) -> String {
        guard text.containsBytes("$") else { return text }
        var output = ""
        var rest = text.unicodeScalars[...]
        while let dollar = rest.firstIndex(of: "$") {
            guard spend(Self.costOfVariable) else { return "" }
            output += Substring(rest[..<dollar])
            rest = rest[dollar...].dropFirst()
            switch rest.first {
            case "$":
                output.append("$")
                rest = rest.dropFirst()
            case "{":
                let inside = rest.dropFirst()
                guard depth < Self.maximumDepth,
                    let end = closing(inside, countingAll: true) ?? closing(inside, countingAll: false)
                else {
                    report(.malformed("$" + String(rest.prefix(40))))
                    return output + "$" + String(rest)
                }
                output += substitute(String(inside[..<end]))
                rest = rest[end...].dropFirst()
            default:
                let name = rest.prefix(while: isNameScalar)
                if Names.isVariable(String(name)) {
                    output += value(String(name))
                } else {
                    output.append("$")
                    output += Substring(name)
                }
                rest = rest.dropFirst(name.count)
            }
        }
        return output + Substring(rest)
    }

    private func value(_ name: String) -> String {
        if let value = lookup(name) { return spend(value.utf8.count) ? value : "" }
        report(.unset(name))
        return ""
    }

    /// Evaluates the expression inside `${…}`.
    private func substitute(_ inside: String) -> String {
        let name = String(inside.unicodeScalars.prefix(while: isNameScalar))
        var rest = inside.unicodeScalars.dropFirst(name.unicodeScalars.count)
        guard Names.isVariable(name) else {
            report(.malformed("${\(inside)}"))
            return "${\(inside)}"
        }
        guard !rest.isEmpty else { return value(name) }
        let alsoEmpty = rest.first == ":"
        if alsoEmpty { rest = rest.dropFirst() }
        let found = lookup(name)
        let isThere = alsoEmpty ? found?.isEmpty == false : found != nil
        let operand = String(rest.dropFirst())
        guard spend(operand.utf8.count) else { return "" }
        switch rest.first {
        case "-": return isThere ? value(name) : inner.expand(operand)
        case "+": return isThere ? inner.expand(operand) : ""
        case "?":
            if isThere { return value(name) }
            report(.required(name, message: operand))
        default:
            report(.malformed("${\(inside)}"))
            return "${\(inside)}"
        }
        return ""
    }

    private var inner: Interpolation { Interpolation(spend: spend, lookup: lookup, report: report, depth: depth + 1) }

    /// Finds the brace that closes a `${…}` expression. With `countingAll`, it skips every nested pair of braces, such
    /// as JSON in a default value. Otherwise it skips only nested `${…}`.
    private func closing(_ text: Substring.UnicodeScalarView, countingAll: Bool) -> String.Index? {
        var depth = 0
        var previous: Unicode.Scalar?
        for index in text.indices {
            if text[index] == "{", countingAll || previous == "$" { depth += 1 }
            if text[index] == "}" {
                if depth == 0 { return index }
                depth -= 1
            }
            previous = text[index]
        }
        _ = spend(Substring(text).utf8.count)
        return nil
    }

    private func isNameScalar(_ scalar: Unicode.Scalar) -> Bool {
        scalar.isASCII && (Names.isAlphanumeric(UInt8(scalar.value)) || scalar == "_")
    }
}
