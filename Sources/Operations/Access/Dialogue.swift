package import Planning

/// The operator, as a workflow sees them: a terminal, or prepared answers in a test.
package protocol Dialogue: Sendable {
    /// The name that locks and journals show, such as `root@laptop`.
    var operatorName: String { get }
    /// Whether the operator has agreed in advance, with `--yes`.
    var assumeYes: Bool { get set }
    /// Whether anybody can answer a question.
    var isInteractive: Bool { get }
    func say(_ text: String)
    /// Prints a result for scripts, on standard output.
    func output(_ line: String)
    func ask(_ question: String) -> String
    func confirm(_ question: String) -> Bool
    func text(of plan: Plan, full: Bool) -> String
    func makeProgressLine() -> any ProgressLine
    /// Shows the progress of a plan on these hosts while the body runs.
    func showProgress(on hosts: [String], _ body: (@escaping ProgressSink) async -> [Failure]) async -> [Failure]
    /// From now on, the first Ctrl-C only asks the workflow to stop.
    ///
    /// - Parameter isWatching: whether the work goes on without this command, so that only the watching ends.
    func catchInterrupts(isWatching: Bool) -> any Interruption
}

/// One line that tells how far long work has come.
package protocol ProgressLine: Sendable {
    func show(_ text: @autoclosure () -> String)
    func finish()
}

package protocol Interruption: Sendable {
    /// Whether the operator has pressed Ctrl-C.
    var stopping: Bool { get }
    /// Says that all work has begun, so that Ctrl-C only ends the watching.
    func watch()
}

extension Dialogue {
    /// Asks whether to go on, and throws if the operator does not agree.
    ///
    /// - Parameters:
    ///   - outcome: what is true in that case, such as `nothing was removed`.
    ///   - isNeedless: skips the question.
    package func agree(_ question: String, otherwise outcome: String, unless isNeedless: Bool = false) throws {
        guard !assumeYes, !isNeedless else { return }
        guard isInteractive else {
            throw Failure(.declined, "\(outcome): without a terminal nobody can be asked", next: "add --yes")
        }
        guard confirm(question) else { throw Failure(.declined, outcome) }
    }

    /// - Parameter hosts: the reason for each host's silence, by its name.
    package func reportSilent(_ hosts: [String: String]) {
        for (host, reason) in hosts.sorted(by: { $0.key < $1.key }) { say("\(host) does not answer: \(reason)") }
    }

    func catchInterrupts() -> any Interruption { catchInterrupts(isWatching: false) }
}
