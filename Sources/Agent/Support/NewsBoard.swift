import Synchronization

/// A value that several wait for to change.
final class NewsBoard<Value: Sendable & Equatable>: Sendable {
    private struct State {
        var value: Value
        var readers: [Int: WakeSignal]
        var next: Int
    }

    private let state: Mutex<State>

    init(_ value: Value) { state = Mutex(State(value: value, readers: [:], next: 0)) }

    var value: Value { state.withLock { $0.value } }

    func put(_ value: Value) {
        let readers = state.withLock { state -> [WakeSignal] in
            guard state.value != value else { return [] }
            state.value = value
            return Array(state.readers.values)
        }
        for reader in readers { reader.raise() }
    }

    struct Subscription {
        var number: Int
        var signal: WakeSignal
    }

    /// A signal that is raised with every change, and the number by which it is given back.
    func enrol() -> Subscription {
        state.withLock { state in
            let signal = WakeSignal()
            state.next += 1
            state.readers[state.next] = signal
            return Subscription(number: state.next, signal: signal)
        }
    }

    func leave(_ number: Int) { state.withLock { _ = $0.readers.removeValue(forKey: number) } }
}
