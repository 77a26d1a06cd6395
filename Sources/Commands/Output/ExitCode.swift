import ArgumentParser
import Estate
import Planning
import Workspace

/// Trivet's exit codes, as documented in `docs/reference/scripting.md`.
enum ExitCode: Int32 {
    case done = 0
    case failed = 1
    /// Wrong usage, or an invalid estate; nothing was changed.
    case usage = 2
    /// `plan --exit-code` found changes.
    case pending = 3
    /// The operator declined a confirmation prompt, or there was no terminal to show it.
    case declined = 4

    /// Prints an error to standard error.
    ///
    /// - Returns: the exit code, or nil if the error is not one of Trivet's own types.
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
            Terminal.say("\ntrivet: \(count) error\(count == 1 ? "" : "s"); nothing was changed")
            return ExitCode.usage.rawValue
        case let end as SilentExit:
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

/// An error that makes Trivet exit with the given status without printing a message.
struct SilentExit: Error {
    var status: Int32
}
