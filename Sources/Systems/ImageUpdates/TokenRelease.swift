package import FoundationEssentials

/// An update that a deploy token has requested, with its result.
package struct TokenRelease: Sendable, Equatable, Codable {
    package enum Phase: String, Sendable, Codable { case queued, running, live, failed }

    package var number: Int
    /// The ``ReleaseRequest/id``.
    package var id: String
    /// The token's name.
    package var token: String
    package var unit: String
    /// The image as the caller named it.
    package var asked: String
    /// The image with the digest that it had when the request arrived.
    package var image: String
    package var facts: ImageFacts?
    package var phase = Phase.queued
    /// The time at which the release entered its phase.
    package var since: Date
    package var outcome: String?
    /// Whether a first attempt was interrupted, for example by the loss of a host.
    package var wasTried: Bool?

    package var isOver: Bool { phase == .live || phase == .failed }
    /// The name under which events show the caller.
    package var who: String { "token \(token)" }
}

/// The state of a release, as its caller sees it.
package struct ReleaseStatus: Sendable, Equatable, Codable {
    package var id: String
    package var phase: TokenRelease.Phase
    /// The current step, or the result.
    package var text: String

    package init(id: String, phase: TokenRelease.Phase, text: String) {
        self.id = id
        self.phase = phase
        self.text = text
    }
}
