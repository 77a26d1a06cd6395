extension PromQL {
    /// A binary operator with its modifiers.
    struct Operator {
        private static let comparisons = ["==", "!=", "<", "<=", ">", ">="]
        /// All operators, starting with those that bind least tightly.
        private static let levels: [[String]] = [
            ["or"], ["and", "unless"], comparisons, ["+", "-"], ["*", "/", "%", "atan2"], ["^"],
        ]

        let symbol: String
        let precedence: Int
        var hasBool = false
        /// Whether `on` or `ignoring` names any label.
        var matchesLabels = false
        /// Whether it has `group_left` or `group_right`.
        var isGrouped = false

        init?(_ symbol: String) {
            guard let level = Self.levels.firstIndex(where: { $0.contains(symbol) }) else { return nil }
            self.symbol = symbol
            precedence = level
        }

        /// The lowest precedence within the right operand. Only `^` groups from the right.
        var rightPrecedence: Int { symbol == "^" ? precedence : precedence + 1 }

        func result(_ left: ValueType, _ right: ValueType) throws -> ValueType {
            let isOnSets = ["and", "or", "unless"].contains(symbol)
            for side in [left, right] where side != .vector {
                try require(side == .scalar && !isOnSets, else: "applies `\(symbol)` to \(side.rawValue)")
                try require(!matchesLabels, else: "uses `on` or `ignoring` with a number, which has no labels")
            }
            let isComparison = Self.comparisons.contains(symbol)
            try require(isComparison || !hasBool, else: "uses `bool` with `\(symbol)`, which is not a comparison")
            try require(!isOnSets || !isGrouped, else: "uses `group_left` or `group_right` with `\(symbol)`")
            guard left == .scalar, right == .scalar else { return .vector }
            try require(hasBool || !isComparison, else: "compares two numbers, which needs `vector(…)` or `bool`")
            return .scalar
        }
    }
}
