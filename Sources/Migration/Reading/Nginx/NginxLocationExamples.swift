import Escaping

/// Derives URL paths from a `location`, for the rehearsal to request. For a regular expression it returns one path
/// per alternative. A path that fails to match does no harm, because both sides get the same request.
struct NginxLocationExamples {
    private static let maximumCount = 24
    private static let maximumDepth = 8

    private var rest: ArraySlice<Unicode.Scalar>

    static func paths(of location: NginxDirective) -> [String] {
        let pattern = location.arguments.joined()
        var paths = [pattern.trimmingBytePrefix("=").trimmingBytePrefix("^~")]
        if pattern.hasBytePrefix("~") {
            var examples = Self(rest: Array(pattern.unicodeScalars).drop { $0 == "~" || $0 == "*" }.prefix(1000))
            paths = examples.alternatives(depth: 0).map { $0.hasBytePrefix("/") ? $0 : "/" + $0 }
        }
        return paths.filter { path in
            path.hasBytePrefix("/") && path.utf8.allSatisfy { $0.isAlphanumeric || "/._-~".utf8.contains($0) }
        }.map { $0.hasByteSuffix("/.") ? $0 + "x" : $0 }
    }

    private mutating func alternatives(depth: Int) -> [String] {
        var finished: [String] = []
        var current = [""]
        while depth < Self.maximumDepth, let character = rest.popFirst(), character != ")" {
            if character == "|" {
                finished += current
                current = [""]
            } else {
                let endings = examples(startingWith: character, depth: depth)
                let longer: [String] = current.flatMap { start in endings.map { start + $0 } }
                current = Array(longer.prefix(Self.maximumCount))
            }
        }
        return Array((finished + current).prefix(Self.maximumCount))
    }

    private mutating func examples(startingWith character: Unicode.Scalar, depth: Int) -> [String] {
        switch character {
        case "(":
            let isNegated = rest.starts(with: "?!".unicodeScalars)
            if rest.starts(with: "?:".unicodeScalars) { rest.removeFirst(2) }
            let inner = alternatives(depth: depth + 1)
            return isNegated ? [""] : inner
        case "[":
            let first = rest.first ?? "x"
            rest = rest.drop { $0 != "]" }.dropFirst()
            return [first == "^" ? "x" : String(first)]
        case "\\": return [rest.popFirst().map { $0 == "d" ? "1" : String($0) } ?? ""]
        case ".": return ["x"]
        case "^", "$", "*", "+", "?": return [""]
        default: return [String(character)]
        }
    }
}
