/// The counters of one event loop. The metrics endpoint sums them over all loops.
struct Counts: Sendable, Equatable {
    /// The number of sessions started.
    var sessions = 0
    /// The number of logins refused.
    var refused = 0
    /// The durations of statements, by member index.
    var statements = Tally(Histogram())
    /// The number of reads sent over a session's separate read connection, by member index.
    var reads = Tally(0)
    /// The number of reads sent to the writer because the read replica did not have the earlier writes yet.
    var ahead = 0
    /// The number of queries that checked whether a member has applied all writes.
    var probes = 0
    /// The number of plain reads that had to go to the writer, by ``Route/Reason``.
    var kept = Tally(0)
    /// The number of times that a session moved to another database member.
    var moves = 0
    /// The number of backend connections that were taken from an idle session for another session.
    var lent = 0
    /// The number of statements that the router retried.
    var retries = 0
    /// The number of transactions reported to clients as rolled back because their database member failed.
    var rolledBack = 0
    /// The number of statements whose outcome is unknown because their database member failed.
    var inDoubt = 0
    /// The number of writes that a member's failure interrupted and that the router later found to be committed or
    /// lost, by outcome.
    var told: [String: Int] = [:]
    /// The number of sessions closed because they lost state such as temporary tables, by kind of state.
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

/// An array that grows on access, for per-statement counters with small integer keys. It avoids the cost of hashing.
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
