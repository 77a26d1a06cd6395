import Escaping

/// Parses the rule of a Traefik router into alternatives, each of which becomes a route.
struct TraefikRule {
    private struct Condition: Equatable {
        var name: String
        var values: [String] = []
    }

    /// A request matches if it meets all conditions of any one alternative.
    private typealias Alternatives = [[Condition]]

    private var rest: ArraySlice<UInt8>

    /// Returns a copy of `base` for each alternative. An alternative with an unknown condition admits nobody.
    static func routes(of rule: String, from base: ForeignRoute) -> [ForeignRoute] {
        guard rule.utf8.count <= 10_000, let alternatives = parse(rule) else {
            var route = base
            route.close(for: "the router's rule")
            return [route]
        }
        var routes: [ForeignRoute] = []
        var exact: [ForeignRoute] = []
        for conditions in alternatives {
            var route = base
            for condition in conditions { apply(condition, to: &route) }
            if conditions.contains(where: { $0.name == "path" }) { exact.append(route) } else { routes.append(route) }
        }
        // A route cannot match one path alone, but `Path(/a) || PathPrefix(/a/)` is exactly a route.
        for var route in exact.filter({ !routes.contains($0) }) {
            route.close(for: "the exact match of `Path`")
            routes.append(route)
        }
        return routes
    }

    private static func apply(_ condition: Condition, to route: inout ForeignRoute) {
        let value = condition.values.first ?? ""
        switch condition.name {
        case "host", "hostheader":
            if route.hostName != nil { route.close(for: "two `Host` conditions") }
            route.hostName = ForeignRoute.hostName(in: value)
        case "path", "pathprefix": route.narrow(to: value)
        case "pathprefixstrip":
            route.narrow(to: value)
            route.strip([value])
        case "clientip": route.allow(condition.values)
        default: route.close(for: "`\(condition.name)` in the router's rule")
        }
    }

    private static func parse(_ rule: String) -> Alternatives? {
        guard rule.bytes(before: "(").containsBytes(":") else {
            var parser = TraefikRule(rest: Array(rule.utf8)[...])
            let alternatives = parser.disjunction(depth: 0)
            return parser.rest.isEmpty ? alternatives : nil
        }
        // Traefik 1 writes `Host:a,b;PathPrefix:/c`.
        var all: Alternatives = [[]]
        for part in rule.splitBytes(at: ";") {
            let words = part.splitBytes(atAnyOf: ":, \n")
            guard let name = words.first else { continue }
            guard let next = product(all, expand(name, Array(words.dropFirst()))) else { return nil }
            all = next
        }
        return all
    }

    private static func expand(_ matcher: String, _ values: [String]) -> Alternatives {
        let name = matcher.lowercased()
        guard name != "clientip", !values.isEmpty else { return [[Condition(name: name, values: values)]] }
        return values.map { [Condition(name: name, values: [$0])] }
    }

    private static func product(_ left: Alternatives, _ right: Alternatives) -> Alternatives? {
        guard left.count * right.count <= ForeignRoute.maximumCount else { return nil }
        var all: Alternatives = []
        for first in left {
            for second in right { all.append(first + second) }
        }
        return all
    }

    private mutating func disjunction(depth: Int) -> Alternatives? {
        var all: Alternatives = []
        repeat {
            guard let next = conjunction(depth: depth), all.count <= ForeignRoute.maximumCount else { return nil }
            all += next
        } while take("||")
        // Traefik 3 takes one range for each `ClientIP`, so lists are written with `||`.
        guard all.allSatisfy({ $0.count == 1 && $0[0].name == "clientip" }) else { return all }
        return [[Condition(name: "clientip", values: all.flatMap { $0[0].values })]]
    }

    private mutating func conjunction(depth: Int) -> Alternatives? {
        var all: Alternatives = [[]]
        repeat {
            guard let next = operand(depth: depth), let both = Self.product(all, next) else { return nil }
            all = both
        } while take("&&")
        return all
    }

    private mutating func operand(depth: Int) -> Alternatives? {
        guard depth < 10 else { return nil }
        if take("!") {
            guard operand(depth: depth + 1) != nil else { return nil }
            return [[Condition(name: "!")]]
        }
        if take("(") {
            let inner = disjunction(depth: depth + 1)
            return take(")") ? inner : nil
        }
        let name = read { $0.isAlphanumeric }
        guard take("(") else { return nil }
        var values: [String] = []
        repeat {
            guard let value = string(in: "`") ?? string(in: "\"") else { return nil }
            values.append(value)
        } while take(",")
        return take(")") ? Self.expand(name, values) : nil
    }

    private mutating func string(in quote: String) -> String? {
        guard take(quote) else { return nil }
        let text = read { $0 != quote.utf8.first }
        return take(quote) ? text : nil
    }

    private mutating func read(while matches: (UInt8) -> Bool) -> String {
        let bytes = rest.prefix(while: matches)
        rest = rest.dropFirst(bytes.count)
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Skips white space, and consumes the token if it comes next.
    private mutating func take(_ token: String) -> Bool {
        rest = rest.drop { $0 <= 0x20 }
        guard rest.starts(with: token.utf8) else { return false }
        rest = rest.dropFirst(token.utf8.count)
        return true
    }
}
