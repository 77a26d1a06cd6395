import EngineTypes
package import Planning

/// What people are told of one that did not end well.
extension RollOut {
    package var title: String {
        switch subject {
        case .stack(let name): "the stack \(name)"
        case .service(let name, _): name
        }
    }

    /// - Parameter missing: what was waited for last.
    package func late(_ missing: String) -> Failure {
        switch subject {
        case .stack(let name):
            Failure(
                .timeout,
                "\(title) does not serve yet: waiting for \(missing)",
                next: "trivet ps \(name), then trivet logs \(name)_SERVICE"
            )
        case .service(let name, _):
            Failure(
                .timeout,
                "the change of \(name) is not complete: waiting for \(missing)",
                next: "\(rest); `trivet ps \(name) --all` and `trivet logs \(name)` tell more"
            )
        }
    }

    /// The operator did not wait for the end.
    package var left: Failure {
        switch subject {
        case .stack(let name):
            Failure(
                .interrupted,
                "you stopped watching \(title); Swarm goes on with its roll-out",
                next: "`trivet ps \(name)` tells how far it is"
            )
        case .service(let name, _):
            Failure(
                .interrupted,
                "you stopped watching \(name); \(rest)",
                next: "`trivet ps \(name)` tells how far it is"
            )
        }
    }

    /// - Parameter words: the reason, and what its task said.
    package func failed(_ service: String, _ words: [String]) -> Failure {
        let (name, next) =
            switch subject {
            case .stack(let stack):
                (
                    "\(stack)_\(service)",
                    "fix it, then `trivet deploy \(stack)`; more: `trivet logs \(stack)_\(service)`, `trivet ps \(stack)`"
                )
            case .service: (service, "`trivet logs \(service)` and `trivet ps \(service) --all` tell more")
            }
        let wasUnhealthy = words.contains { Docker.Task.Cause(error: $0) == .unhealthy }
        let hint = "If it was still starting or migrating, give its health check a longer `start_period`."
        return Failure(
            .refused,
            "the service \(name) does not come up",
            words: (words + (wasUnhealthy ? [hint] : [])).joined(separator: "\n"),
            next: next
        )
    }

    /// - Parameter lack: what the version before still lacks; nil when it serves.
    package func rolledBack(_ failure: Failure, lack: String?) -> Failure {
        var failure = failure
        failure.what +=
            lack.map { ", and its version before does not serve yet: waiting for \($0)" }
            ?? "; its version before serves again"
        return failure
    }

    /// What becomes of a service that nobody watches any more.
    private var rest: String {
        if case .service(_, .move) = subject { return "what has not moved yet stays where it can run" }
        return "Swarm goes on with it"
    }
}
