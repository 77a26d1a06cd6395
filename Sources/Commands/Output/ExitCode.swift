import ArgumentParser
import Estate
import Planning
import Workspace

/// The one table from errors to exit codes; `docs/reference/scripting.md` shows it.
enum ExitCode: Int32 {
    case done = 0
    case failed = 1
    /// Wrong usage, or an invalid estate; nothing was changed.
    case usage = 2
    /// `plan --exit-code` found changes.
    case pending = 3
    /// The operator said no.
    case declined = 4

    /// Says on standard error what went wrong, and with which code to end.
    ///
    /// - Returns: nil for an error that is not Trivet's own.
    static func report(_ error: any Error) -> Int32? {
        switch error {
        case let failure as Failure:
            Terminal.say("trivet: \(failure)")
            return code(of: failure.kind).rawValue
        case let refusal as FileRefusal:
            return report(Failure(.invalid, refusal.problem, next: refusal.remedy))
        case let failures as Failures:
            for failure in failures.joined {
                Terminal.say("\n\(failure.kind == .interrupted ? "" : "failed: ")\(failure)")
            }
            return failures.all.contains { $0.kind != .invalid } ? ExitCode.failed.rawValue : ExitCode.usage.rawValue
        case let invalid as InvalidEstate:
            for fault in invalid.faults { Terminal.say("\(fault)") }
            let count = invalid.faults.count
            Terminal.say("\ntrivet: \(count) fault\(count == 1 ? "" : "s"); nothing was changed")
            return ExitCode.usage.rawValue
        case let end as EndedWith:
            return end.status
        default:
            return nil
        }
    }

    private static func code(of kind: Failure.Kind) -> ExitCode {
        switch kind {
        case .invalid: .usage
        case .declined: .declined
        case .unreachable, .refused, .timeout, .locked, .interrupted, .failed: .failed
        }
    }
}

/// Ends with another program's status and says nothing.
struct EndedWith: Error {
    var status: Int32
}
