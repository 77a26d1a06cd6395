/// Decides what a swap does next. It performs no I/O.
///
/// A failure or Ctrl-C ends the plan, and the preparations of all incomplete steps are discarded. The services then
/// start again only if the data is intact, which means that all of these hold:
///
/// - No step has changed data.
/// - The step that failed knows that its data is unchanged.
/// - No earlier attempt is unfinished, because nobody knows how far that one came.
///
/// Otherwise the services stay stopped, and their labels name the command that finishes the swap. Completed exchanges
/// are never reversed automatically, because that would be one more swap on hosts that have just failed.
struct SwapMachine: Sendable {
    /// The work of a swap. A number is the index of a step.
    enum Action: Sendable, Equatable {
        /// Shows the plan, and asks the operator.
        case confirm
        case prepare(Int)
        /// Takes the estate's lock, which lasts until the swap has ended.
        case lock
        case check(Int)
        /// Checks that the services are still those of the plan, and looks for an unfinished earlier attempt,
        /// which counts as a change of the data.
        case inspect
        /// Stops the services, and records the swap in their labels.
        case hold
        case exchange(Int)
        case discard(Int)
        /// Removes the record from the services, and starts them.
        case release
        case finish(Int)
    }

    private var agenda: [Action]
    /// The steps that have begun to prepare, and have not completed their exchange.
    private var incomplete: [Int] = []
    private var mayHaveStoppedServices = false
    /// Whether the data is known to be as the services have left it.
    private(set) var isIntact = true
    /// Whether the plan has ended before its last exchange was complete.
    private(set) var isAbandoned = false
    private(set) var messages: [String] = []
    private(set) var errors: [any Error] = []

    /// - Parameter preparesUnderLock: for each step, whether its preparation needs the estate's lock.
    init(preparesUnderLock: [Bool]) {
        let steps = preparesUnderLock.indices
        agenda = [.confirm]
        agenda += steps.filter { !preparesUnderLock[$0] }.map(Action.prepare)
        agenda.append(.lock)
        agenda += steps.map(Action.check)
        agenda.append(.inspect)
        agenda += steps.filter { preparesUnderLock[$0] }.map(Action.prepare)
        agenda.append(.hold)
        agenda += steps.map(Action.exchange)
        agenda.append(.release)
        agenda += steps.map(Action.finish)
    }

    /// The action to perform, or nil once the swap has ended.
    var next: Action? { agenda.first }

    /// Whether a failure or Ctrl-C can still end the plan. The actions that wind a swap up always run.
    var canBeAbandoned: Bool {
        switch next {
        case .confirm?, .prepare?, .lock?, .check?, .inspect?, .hold?, .exchange?: true
        case .discard?, .release?, .finish?, nil: false
        }
    }

    /// Takes the result of the action ``next``.
    mutating func handle(_ result: SwapResult) {
        guard let action = next else { return }
        switch result {
        case .unchanged: break
        case .changed, .unknown: isIntact = false
        }
        switch action {
        case .prepare(let step): incomplete.append(step)
        case .hold: mayHaveStoppedServices = true
        case .exchange(let step) where result.error == nil: incomplete.removeAll { $0 == step }
        default: break
        }
        if case .changed(let message?) = result { messages.append(message) }
        if let error = result.error {
            guard !canBeAbandoned else { return abandon(after: error) }
            errors.append(error)
        }
        agenda.removeFirst()
    }

    /// Ends the plan, in place of the action ``next``.
    mutating func abandon(after error: any Error) {
        errors.append(error)
        isAbandoned = true
        agenda = incomplete.reversed().map(Action.discard)
        if mayHaveStoppedServices, isIntact { agenda.append(.release) }
    }
}
