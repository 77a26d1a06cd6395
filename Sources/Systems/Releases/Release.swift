package import FoundationEssentials

/// One numbered version of a stack, with the state of its roll-out. The next step depends only on this value and on
/// Swarm's state, so any leader can continue it. See docs/internals/releases.md.
package struct Release: Sendable, Equatable, Codable {
    package enum Phase: String, Sendable, Codable {
        /// An operator's command is changing the services.
        case deploying
        case checking
        /// The release has failed, and the services are going back to what they were.
        case returning
        /// The release is live. Errors that begin now raise an alert, but cause no rollback.
        case watching
        case over
    }

    package enum Result: String, Sendable, Codable, CaseIterable {
        case live
        /// The release does not work, and stays because there is nothing better to go back to.
        case failed
        case rolledBack = "rolled-back"
        /// The release was rolled back, and the previous one fails too.
        case stranded
        /// The deployment ended halfway, and the pages work as before.
        case interrupted
        /// Another change of the stack began before the release had been checked.
        case superseded
    }

    package struct Fault: Sendable, Equatable, Codable {
        package var reason: String
        /// The full name of the service whose log may show the cause.
        package var service: String?
        /// The task that has failed, if one has.
        package var task: String?
        /// Whether the release itself is to blame, and not a lost host or another command.
        package var isSure: Bool
        /// The container's last lines. They are encrypted, because they may hold secrets.
        package var log: Data?

        package init(_ reason: String, service: String? = nil, task: String? = nil, isSure: Bool = true) {
            self.reason = String(reason.prefix(700))
            self.service = service
            self.task = task
            self.isSure = isSure
        }
    }

    /// The state of the stack's pages before the release. The check compares the new version with it.
    package struct Baseline: Sendable, Equatable, Codable {
        /// The pages that did not fail.
        package var pages: [PageCheck] = []
        /// The routes whose front page failed. They count neither for nor against the release.
        package var failing: [String] = []
        /// The routes whose ports accepted no connection.
        package var closed: [String] = []
        /// The number of server errors in the last ten minutes.
        package var errors = 0

        package init() {}
    }

    package var stack: String
    package var number = 0
    package var began: Date
    package var origin: ReleaseOrigin
    /// The release that this one replaces. ``ReleaseSpecs`` with this release's number hold that one's services.
    package var previous: Int?
    /// The reason why no rollback may pass this release, such as a retired password.
    package var barrier: String?
    package var restorePoint: RestorePoint?
    /// See `Stack.secretFingerprints`. It is nil if no deployment has recorded them.
    package var secrets: [String: String]?

    /// Exactly one of the next three says what the release changes. A stack's first record has none.
    package var deployment: DeploymentRequest?
    package var image: ImageChange?
    /// The earlier release to which a rollback returns.
    package var restores: Int?

    package var phase = Phase.checking
    package var result: Result?
    package var fault: Fault?
    /// The error of the previous release after a rollback.
    package var relapse: String?
    /// Whether the application responded although the rollback failed. Its data must then not be rolled back lightly.
    package var responds: Bool?
    /// The errors that began after the release went live.
    package var lateErrors: String?
    /// Sentences about the parts of the stack that did not work before the release either.
    package var remarks: [String] = []
    /// The differences from the previous release, for the history.
    package var changes: [String] = []
    package var errors = 0

    /// The images, secrets and configs of the previous release, which must be kept for a rollback.
    package var keptImages: [String] = []
    package var keptAttachments: [String] = []

    /// The seconds for which the release is monitored once it serves.
    package var trial = 120
    package var baseline = Baseline()
    /// The services as they were before, by full name. Services that an unfinished release had changed are absent.
    package var before: [String: ServiceVersion] = [:]
    /// The IDs of the tasks that existed when the services were last written.
    package var known: [String] = []
    /// The full names of the services that this phase has restored, or nil if it has not done so yet.
    package var restored: [String]?
    /// The number of times that this phase has started tasks again after a failure.
    package var retries = 0
    /// Whether the operator's command must deploy again, because Docker could not start a container.
    package var needsDeployment = false
    /// Whether the operator's command ended before it had deployed every service.
    package var isIncomplete = false

    package init(of stack: String, by origin: ReleaseOrigin, at time: Date) {
        self.stack = stack
        self.origin = origin
        began = time
    }

    /// Whether the release has no result yet.
    package var isUnderWay: Bool { result == nil }

    package var isRollback: Bool { restores != nil || image?.isRollback == true }

    /// Whether the release has ended with some of its own services in place, and some of the previous one's.
    package var isHalfDone: Bool { result == .interrupted || (result == .stranded && restored == nil) }

    /// Returns the names of the estate's secrets that have had another value since this release.
    package func secrets(replacedIn later: Release?) -> [String] {
        (secrets ?? [:]).filter { (later?.secrets?[$0.key] ?? $0.value) != $0.value }.keys.sorted()
    }

    /// Whether the stack's services are those of this release when it has ended.
    var stays: Bool { result == .live || result == .failed }
}

/// The operator, token or agent that requested a release, and the Git commit that it came from.
package struct ReleaseOrigin: Sendable, Equatable, Codable {
    package enum Kind: String, Sendable, Codable, CaseIterable {
        case deployment, update, token, rollback
        /// The services were running already, without a record of their deployment.
        case found
    }

    package var kind: Kind
    /// The operator, such as `ada@laptop`, the token, or `agent`.
    package var who: String
    /// The Git commit of the estate's directory.
    package var commit: String?
    package var hasUncommittedChanges: Bool?

    package init(_ kind: Kind, who: String) {
        self.kind = kind
        self.who = who
    }
}

/// Announces that an operator's command is about to deploy a stack.
package struct DeploymentRequest: Sendable, Equatable, Codable {
    /// The host that runs the deployment. It holds the estate's lock for as long as it does.
    package var host: String
    /// The configuration label that each service has afterwards, by full name.
    package var configurations: [String: String]
    /// The images that the plan has chosen, by full name.
    package var images: [String: String]
    /// The volumes of mounted directories that the command may edit.
    package var editedVolumes: [String]
    /// The longest time without progress, in seconds.
    package var timeout: Int
    /// Whether the release must not be rolled back, because a command such as `trivet db move` has moved its data.
    package var isFinal = false

    package init(
        host: String,
        configurations: [String: String] = [:],
        images: [String: String] = [:],
        editedVolumes: [String] = [],
        timeout: Int = 300
    ) {
        self.host = host
        self.configurations = configurations
        self.images = images
        self.editedVolumes = editedVolumes
        self.timeout = timeout
    }
}
