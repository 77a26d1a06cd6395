package import Planning

/// An agent's response to a request to start a backup job.
package struct BackupReply: Sendable, Equatable, Codable {
    package var failure: Failure?

    package init(failure: Failure? = nil) { self.failure = failure }
}
