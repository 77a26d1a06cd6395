extension PromQL {
    /// A recursive descent parser that computes each expression's type instead of a syntax tree.
    struct Parser {
        private static let maximumDepth = 64
        /// The only keywords that cannot be a metric's name.
        private static let reserved = ["atan2", "bool", "group_left", "group_right", "ignoring", "on"]

        private var tokens: TokenStream
        private var depth = 0

        static func check(_ tokens: [Token]) throws {
            try require(!tokens.isEmpty, else: "is empty")
            var parser = Parser(tokens: TokenStream(tokens))
            _ = try parser.expression()
            guard parser.tokens.isAtEnd else { throw parser.tokens.unexpected(insteadOf: "an operator") }
        }

        private mutating func expression(from precedence: Int = 0) throws -> ValueType {
            guard depth < Self.maximumDepth else { throw Stop.tooDeep }
            depth += 1
            defer { depth -= 1 }
            var left = try signedOperand()
            while var operation = Operator(tokens.next), operation.precedence >= precedence {
                tokens.take(operation.symbol)
                operation.hasBool = tokens.take("bool")
                if tokens.take("on", "ignoring") {
                    operation.matchesLabels = try labels() > 0
                    operation.isGrouped = tokens.take("group_left", "group_right")
                    if operation.isGrouped, tokens.next == "(" { try labels() }
                }
                left = try operation.result(left, expression(from: operation.rightPrecedence))
            }
            try require(tokens.next != "=", else: "compares with `=` instead of `==`")
            return left
        }

        private mutating func signedOperand() throws -> ValueType {
            var isSigned = false
            while tokens.take("+", "-") { isSigned = true }
            let type = try operand()
            let isNumeric = type == .scalar || type == .vector
            try require(isNumeric || !isSigned, else: "has a sign before \(type.rawValue)")
            return type
        }

        private mutating func operand() throws -> ValueType {
            if tokens.take(kind: .number) != nil || tokens.take("inf", "nan") { return .scalar }
            if tokens.take(kind: .string) != nil { return .string }
            if tokens.take("(") {
                let type = try expression()
                try tokens.expect(")")
                return try suffixes(of: type)
            }
            if tokens.take("{") {
                try require(matchers() > 0, else: "has `{}` without a metric or a label")
                return try suffixes(of: .vector, isSelector: true)
            }
            guard !Self.reserved.contains(tokens.next), let name = tokens.take(kind: .name) else {
                throw tokens.unexpected(insteadOf: "a metric, a function or a number")
            }
            if let signature = Signature.aggregations[name.lowercased()], ["(", "by", "without"].contains(tokens.next) {
                return try suffixes(of: aggregation(name, signature))
            }
            if tokens.next == "(" { return try suffixes(of: call(name, Signature.function(named: name))) }
            if tokens.take("{") { try matchers() }
            return try suffixes(of: .vector, isSelector: true)
        }

        private mutating func aggregation(_ name: String, _ signature: Signature) throws -> ValueType {
            let startsWithLabels = tokens.take("by", "without")
            if startsWithLabels { try labels() }
            let type = try call(name, signature)
            if !startsWithLabels, tokens.take("by", "without") { try labels() }
            return type
        }

        private mutating func call(_ name: String, _ signature: Signature) throws -> ValueType {
            try tokens.expect("(")
            var arguments: [ValueType] = []
            if tokens.next != ")" {
                repeat { arguments.append(try expression()) } while tokens.take(",")
            }
            try tokens.expect(")")
            try signature.check(arguments, of: name)
            return signature.result
        }

        /// Parses any range, subquery, `offset` and `@` after an operand.
        private mutating func suffixes(of type: ValueType, isSelector: Bool = false) throws -> ValueType {
            let isShifted = try timeShifts()
            try require(isSelector || !isShifted, else: "has an `offset` or `@` that does not follow a metric or range")
            guard tokens.take("[") else { return type }
            try tokens.expect(kind: .duration, "a duration such as `5m`")
            // Prometheus also reads a letter as the colon of a subquery.
            if tokens.take(":") || tokens.take(kind: .name) != nil {
                _ = tokens.take(kind: .duration)
                try require(type == .vector, else: "has a subquery on \(type.rawValue)")
            } else {
                try require(isSelector && !isShifted, else: "has a range that does not directly follow a metric")
            }
            try tokens.expect("]")
            _ = try timeShifts()
            return .range
        }

        /// Parses `offset` and `@` in either order, and returns whether there was one.
        private mutating func timeShifts() throws -> Bool {
            var seen: Set<String> = []
            while case let keyword = tokens.next, tokens.take("offset", "@") {
                try require(seen.insert(keyword).inserted, else: "repeats `\(keyword)`")
                if keyword == "offset" {
                    tokens.take("-")
                    try tokens.expect(kind: .duration, "a duration such as `5m`")
                } else if tokens.take("start", "end") {
                    try tokens.expect("(")
                    try tokens.expect(")")
                } else {
                    tokens.take("+", "-")
                    try tokens.expect(kind: .number, "a Unix time")
                }
            }
            return !seen.isEmpty
        }

        @discardableResult
        private mutating func labels() throws -> Int {
            try tokens.expect("(")
            return try list(until: ")") { try $0.expect(kind: .name, "a label name") }
        }

        @discardableResult
        private mutating func matchers() throws -> Int {
            try list(until: "}") { tokens in
                // Prometheus 2.53 accepts the name of a label or of the metric in quotes.
                let isQuoted = tokens.take(kind: .string) != nil
                if !isQuoted { try tokens.expect(kind: .name, "a label name") }
                if tokens.take("=", "!=", "=~", "!~") {
                    try tokens.expect(kind: .string, "a value in quotes")
                } else if !isQuoted {
                    throw tokens.unexpected(insteadOf: "`=`, `!=`, `=~` or `!~`")
                }
            }
        }

        /// Parses a list that may end with a comma, and returns the number of its items.
        private mutating func list(until closer: String, item: (inout TokenStream) throws -> Void) throws -> Int {
            var count = 0
            while tokens.next != closer {
                try item(&tokens)
                count += 1
                guard tokens.take(",") else { break }
            }
            try tokens.expect(closer)
            return count
        }
    }
}
