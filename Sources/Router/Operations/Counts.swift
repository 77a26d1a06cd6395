/// What one event loop counted; the metrics add the loops up.
struct Counts: Sendable, Equatable {
    /// Sessions begun.
    var sessions = 0
    /// Logins refused.
    var refused = 0
    /// Statements by member, and how long they took.
    var statements = Tally(Histogram())
    /// Of these, reads that a reader answered.
    var reads = Tally(0)
    /// Reads that the writer answered because the reader did not have the earlier writes yet.
    var ahead = 0
    /// Times that a member was asked whether it has all that was written.
    var probes = 0
    /// Reads that might have gone anywhere but went to the writer, by their ``Route/Reason``.
    var kept = Tally(0)
    /// Sessions that went on at another member.
    var moves = 0
    /// Connections that an idle session lent to another.
    var lent = 0
    /// Statements run again elsewhere.
    var retries = 0
    /// Transactions told to be rolled back because their member was lost.
    var rolledBack = 0
    /// Statements of which nobody knows whether they took effect.
    var inDoubt = 0
    /// Of writes of a lost member that could be told: what became of them.
    var told: [String: Int] = [:]
    /// Sessions that ended with what they held, by what that was.
    var ended: [String: Int] = [:]
    var slow = 0

    mutating func add(_ other: Counts) {
        sessions += other.sessions
        refused += other.refused
        ahead += other.ahead
        probes += other.probes
        moves += other.moves
        lent += other.lent
        retries += other.retries
        rolledBack += other.rolledBack
        inDoubt += other.inDoubt
        slow += other.slow
        statements.merge(other.statements) { $0.add($1) }
        reads.merge(other.reads, by: +=)
        kept.merge(other.kept, by: +=)
        told.merge(other.told, uniquingKeysWith: +)
        ended.merge(other.ended, uniquingKeysWith: +)
    }
}

/// Values by small numbers, for what each statement counts: a dictionary would hash the number each time.
struct Tally<Value: Sendable & Equatable>: Sendable, Equatable {
    private let zero: Value
    private var values: [Value] = []

    init(_ zero: Value) { self.zero = zero }

    subscript(number: Int) -> Value {
        get { number < values.count ? values[number] : zero }
        _modify {
            while values.count <= number { values.append(zero) }
            yield &values[number]
        }
    }

    mutating func merge(_ other: Tally, by add: (inout Value, Value) -> Void) {
        for (number, value) in other.values.enumerated() { add(&self[number], value) }
    }
}
