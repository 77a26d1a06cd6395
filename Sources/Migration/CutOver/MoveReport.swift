package import Planning

/// The result of `trivet move`, as `--format json` prints it. A command that fails reports how far it has come.
package struct MoveReport: Sendable, Codable {
    package var app: String
    /// The side on which the application runs, or nil if that is unknown.
    package var location: MoveSide?
    /// The image that the move has built.
    package var image: String?
    package var decisions: [MoveDecision] = []
    package var accepted: [String]
    package var rehearsal: RehearsalReport?
    package var outageSeconds: Double?

    package init(app: String, accepted: [String]) {
        self.app = app
        self.accepted = accepted
    }

    /// The accepted names that match no decision or difference. They are no error, because a difference can disappear.
    package var unknownNames: [String] {
        let known: [String] = (decisions + (rehearsal?.decisions ?? [])).map(\.name)
        return accepted.filter { !known.contains($0) }
    }

    /// Returns the error that stops the move before the outage, or nil if the operator has accepted everything.
    ///
    /// - Parameter onlyDifferences: whether to ignore the decisions from `trivet adopt`.
    package func refusal(onlyDifferences: Bool) -> Failure? {
        let all: [MoveDecision] = (onlyDifferences ? [] : decisions) + (rehearsal?.decisions ?? [])
        let open = all.filter { !accepted.contains($0.name) }
        guard let first = open.first else { return nil }
        return Failure(
            .refused,
            "\(app) was not moved, because it has open decisions or differences",
            words: open.map { "\($0.name): \($0.text)" }.joined(separator: "\n"),
            next: "fix the stack, or accept each of them by name, as in `trivet move \(app) --accept \(first.name)`"
        )
    }
}

extension MovePlan {
    /// Returns an error if the old web server would keep serving the old copy after a cut-over.
    ///
    /// - Parameter names: the host names of the stack's routes, without wildcards.
    package func missingRoute(of app: String, names: [String]) -> Failure? {
        guard let server = web.first, names.isEmpty else { return nil }
        return Failure(
            .refused,
            "\(app) has no route with a host name, so its visitors would keep writing to the old copy",
            next: "add `routes:` to the stack and run `trivet apply`. "
                + "Or disable the site in \(server) yourself, and empty `web` in the stack's \(Self.file)"
        )
    }
}
