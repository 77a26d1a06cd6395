package import Planning

/// A workflow's interface to the operator: a terminal, or scripted input in tests.
package protocol Dialogue: Sendable {
    /// The name that locks and journals show, such as `root@laptop`.
    var operatorName: String { get }
    /// Whether the operator has agreed in advance, with `--yes`.
    var assumeYes: Bool { get set }
    /// Whether the operator can be prompted for input.
    var isInteractive: Bool { get }
    func say(_ text: String)
    /// Prints a result for scripts, on standard output.
    func output(_ line: String)
    func ask(_ question: String) -> String
    func confirm(_ question: String) -> Bool
    func text(of plan: Plan, full: Bool) -> String
    func makeProgressLine() -> any ProgressLine
    /// Runs `body`, and shows that it is still working whenever it has nothing else to show.
    func whileBusy<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value
    /// Shows the progress of a plan on these hosts while the body runs.
    func showProgress(on hosts: [String], _ body: (@escaping ProgressSink) async -> [Failure]) async -> [Failure]
    /// From now on, the first Ctrl-C only asks the workflow to stop.
    ///
    /// - Parameter isWatching: whether the work continues on the hosts, so that Ctrl-C only stops the progress display.
    func catchInterrupts(isWatching: Bool) -> any Interruption
}

/// A terminal line that shows the progress of a long operation.
package protocol ProgressLine: Sendable {
    func show(_ text: @autoclosure () -> String)
    func finish()
}

package protocol Interruption: Sendable {
    /// Whether the operator has pressed Ctrl-C.
    var stopping: Bool { get }
    /// Marks all work as started. From now on, Ctrl-C only stops waiting for it.
    func watch()
}

extension Dialogue {
    /// Prompts for confirmation, and throws if the operator declines.
    ///
    /// - Parameters:
    ///   - outcome: the error message if the operator declines, such as `nothing was removed`.
    ///   - isNeedless: skips the prompt.
    package func agree(_ question: String, otherwise outcome: String, unless isNeedless: Bool = false) throws {
        guard !assumeYes, !isNeedless else { return }
        guard isInteractive else {
            throw Failure(.declined, "\(outcome): cannot ask for confirmation without a terminal", next: "add --yes")
        }
        guard confirm(question) else { throw Failure(.declined, outcome) }
    }

    /// Prints one line for each host that does not respond.
    ///
    /// - Parameter hosts: the error of each unresponsive host, by host name.
    package func reportUnresponsive(_ hosts: [String: String]) {
        for (host, reason) in hosts.sorted(by: { $0.key < $1.key }) { say("\(host) does not respond: \(reason)") }
    }

    func catchInterrupts() -> any Interruption { catchInterrupts(isWatching: false) }
}
