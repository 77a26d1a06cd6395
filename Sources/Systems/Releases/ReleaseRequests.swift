package import Estate
package import Planning

/// Asks for a release that an operator's command then deploys.
package struct ReleaseAnnouncement: Sendable, Codable {
    package var stack: String
    package var origin: ReleaseOrigin
    package var deployment: DeploymentRequest
    /// See ``Release/barrier``.
    package var barrier: String?
    package var secrets: [String: String]
    /// The new images that could migrate the stack's data, by the service's name within the stack.
    package var riskyImages: [String: String]?

    package init(_ stack: Stack, change: Change, on host: String, by origin: ReleaseOrigin) {
        self.stack = stack.name
        self.origin = origin
        riskyImages = change.riskyImages
        secrets = stack.secretFingerprints
        deployment = DeploymentRequest(host: host, timeout: stack.timeout)
        for service in stack.deployedServices {
            let name = "\(stack.name)_\(service.name)"
            deployment.configurations[name] = service.configuration
            deployment.images[name] = change.images?[service.name]
            deployment.editedVolumes += (service.revisions ?? [:]).keys.sorted()
        }
    }
}

/// Tells the agent that an operator's command has finished its part of a release.
package struct DeploymentReport: Sendable, Codable {
    package var stack: String
    package var number: Int
    /// The reason why the deployment has failed, or nil if every service is deployed.
    package var failure: String?

    package init(stack: String, number: Int, failure: String? = nil) {
        self.stack = stack
        self.number = number
        self.failure = failure
    }
}

/// Asks for a release that returns to an earlier one.
package struct RollbackRequest: Sendable, Codable {
    package var stack: String
    package var target: Int
    package var who: String
    package var withData: Bool
    /// Whether to only check that the rollback is possible.
    package var isTrial = false

    package init(stack: String, target: Int, who: String, withData: Bool) {
        self.stack = stack
        self.target = target
        self.who = who
        self.withData = withData
    }
}

/// The agent's response to a ``RollbackRequest``.
package struct RollbackReply: Sendable, Codable {
    /// The number of the new release, or nil if none has begun.
    package var number: Int?
    package var changes: [String] = []
    /// The reasons why the rollback is refused.
    package var refusals: [Failure] = []

    package init() {}
}

/// Asks a host to undo the edits of mounted directories.
package struct FileRollback: Sendable, Codable {
    /// The revision to return to, by volume. An empty text stands for the files before the first edit.
    package var revisions: [String: String]
    /// Whether to only check that the earlier files are there.
    package var isTrial: Bool

    package init(revisions: [String: String], isTrial: Bool) {
        self.revisions = revisions
        self.isTrial = isTrial
    }

    /// The command that undoes the edits. It prints, as JSON, a sentence for each volume whose files are missing.
    package func command() throws -> Command {
        try VolumeFilesRequest.revert(revisions: revisions, isTrial: isTrial).command()
    }
}

extension Design {
    /// Returns the reason why a deployment of the stack now rules out a later rollback to what runs before it.
    package func barrier(for stack: Stack) -> String? {
        if let swap = ownSwap { return "belongs to \(swap.title)" }
        let secrets: [SecretReference] =
            PasswordChange(self).changingUsers.map(\.password) + PostgresPasswords(self).changingUsers.map(\.password)
        return secrets.first(where: stack.uses).map { "has retired its database password, the secret \($0.name)" }
    }
}
