package import Planning

/// The error messages for a roll-out that failed, timed out or was interrupted.
extension RollOut {
    package var title: String {
        switch subject {
        case .stack(let name): "the stack \(name)"
        case .service(let name, _): name
        }
    }

    /// Returns the error for a timeout. `missing` describes what the roll-out was still waiting for.
    package func late(_ missing: String) -> Failure {
        switch subject {
        case .stack(let name):
            Failure(
                .timeout,
                "\(title) is not ready yet: waiting for \(missing)",
                next: "trivet ps \(name), then trivet logs \(name)_SERVICE"
            )
        case .service(let name, _):
            Failure(
                .timeout,
                "the change to \(name) is not complete: waiting for \(missing)",
                next: "\(rest); see `trivet ps \(name) --all` and `trivet logs \(name)`"
            )
        }
    }

    /// The error for when the operator stops waiting for the roll-out.
    package var left: Failure {
        let (name, sequel) =
            switch subject {
            case .stack(let stack): (stack, "Swarm continues the roll-out")
            case .service(let service, _): (service, rest)
            }
        let next = "run `trivet ps \(name)` to see the progress"
        return Failure(.interrupted, "you stopped watching \(title); \(sequel)", next: next)
    }

    /// Returns the error for a service that failed to start. `words` holds the reason and the task's output.
    package func failed(_ service: String, _ words: [String]) -> Failure {
        let (name, next) =
            switch subject {
            case .stack(let stack):
                (
                    "\(stack)_\(service)",
                    "fix the cause, then run `trivet deploy \(stack)`; for details: `trivet logs \(stack)_\(service)`, `trivet ps \(stack)`"
                )
            case .service: (service, "see `trivet logs \(service)` and `trivet ps \(service) --all`")
            }
        return Failure(
            .refused,
            "the service \(name) failed to start",
            words: words.joined(separator: "\n"),
            next: next
        )
    }

    /// Adds the result of the rollback to an error. `lack` describes the missing tasks, or is nil if the previous
    /// version is running.
    package func rolledBack(_ failure: Failure, lack: String?) -> Failure {
        var failure = failure
        failure.what +=
            lack.map { ", and its previous version is not ready yet: waiting for \($0)" }
            ?? "; its previous version is running again"
        return failure
    }

    /// A phrase that explains what happens to the service after Trivet stops waiting.
    private var rest: String {
        if case .service(_, .move) = subject { return "tasks that have not moved yet may run on any eligible host" }
        return "Swarm continues the update"
    }
}
