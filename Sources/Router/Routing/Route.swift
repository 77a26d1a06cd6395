internal import RouterProtocol

/// Which of a session's connections a statement goes to.
enum Route: Sendable, Equatable {
    case main
    case reader
    /// Where the statement before it ran.
    case previous
}

extension Route {
    /// Why a statement that any member could answer went to the writer.
    enum Reason: Int, Sendable, CaseIterable {
        case characteristics, locked, noAutocommit, policy, left, statement, transaction

        var words: String {
            switch self {
            case .characteristics: "characteristics"
            case .locked: "locked tables"
            case .noAutocommit: "no autocommit"
            case .policy: "policy"
            case .left: "session state"
            case .statement: "statement"
            case .transaction: "transaction"
            }
        }
    }

    /// Decides for a statement. Pure; whether the reader is there and up to date is seen later.
    ///
    /// A transaction stays where it is; the caller knows where that is.
    static func decide(
        _ statement: Statement,
        state: SessionState.Routing,
        policy: RouterSettings.Policy
    ) -> (route: Route, reason: Reason) {
        switch policy {
        case .writer, .local: return (statement.place == .previous ? .previous : .main, .policy)
        case .split, .any: break
        }
        if state.status.contains(.inTransaction) { return (.main, .transaction) }
        if !state.status.contains(.autocommit) { return (.main, .noAutocommit) }
        if !state.leavings.isDisjoint(with: .binding) { return (.main, .left) }
        if state.readsWriterOnly { return (.main, .left) }
        if state.holdsTables { return (.main, .locked) }
        if state.hasCharacteristics { return (.main, .characteristics) }
        switch statement.place {
        case .previous: return (.previous, .statement)
        case .anywhere: return (.reader, .statement)
        case .writer: return (statement.kind == .beginReadOnly ? .reader : .main, .statement)
        }
    }
}
