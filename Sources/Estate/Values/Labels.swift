/// The labels that Trivet puts on Swarm services; what the agents know of a service, they read from these.
package enum Labels {
    /// No Compose file may set a label that starts with it.
    package static let prefix = "trivet."
    /// Docker's own label for the stack a service belongs to.
    package static let stack = "com.docker.stack.namespace"
    /// The estate's name: a stack with it that left the estate file is Trivet's to remove.
    package static let estate = "trivet.estate"
    /// Digest of the service as Trivet rendered it.
    package static let configuration = "trivet.configuration"
    /// `host:port host:port`: the routes that lead to the service, port being the container's.
    package static let routes = "trivet.routes"
    /// `port/path` where each task of the service gives its own numbers, port being the container's.
    package static let metrics = "trivet.metrics"
    /// On the node of a host that all others miss.
    package static let lost = "trivet.lost"
    /// The constraint of services that leave such a host at once.
    package static let notLost = "node.labels.\(lost)!=yes"
    /// Changed for a moment on a service whose rollback is begun again.
    package static let rolledBack = "trivet.rolled-back"
    /// On a service that somebody paused: the replicas that it has again when it is resumed.
    package static let paused = "trivet.paused"
    /// On a job: what tells this run from others.
    package static let run = "trivet.run"
    /// On the run of a job by the clock: the job's name.
    package static let job = "trivet.job"
    /// On a service that is not restarted when it ends well: the last task that did so by itself.
    package static let ended = "trivet.ended"
    /// On a node: the names of the labels that the estate file gave it, with commas between them.
    package static let given = "trivet.labels"
    /// On the config in which the Swarm keeps what is known of updates.
    package static let updates = "trivet.updates"
    /// On a service of which a task moves for balance: the constraint that was added, or its own number of replicas.
    package static let balancing = "trivet.moving"
    /// Marks a service that is paused for an exchange of its data. The value is a ``HoldReason``.
    package static let held = "trivet.undoing"
    /// Accompanies ``held``. The value is JSON, and lists the data swaps that the service waits for.
    package static let swaps = "trivet.swaps"
    /// A keyed digest of the registry login that Swarm has stored with the service. Docker does not show the login itself.
    package static let login = "trivet.login"
    /// `auto`, `notify` or `off`.
    package static let update = "trivet.update"
}

/// Why Trivet has paused a service by itself.
package enum HoldReason: String, Sendable {
    /// An update is being rolled back. The data may be of two moments, so only that rollback or the operator resumes the service.
    case rollback = ""
    /// One volume is being replaced. `trivet apply` resumes the service too, if the volume is in place.
    case replacement
}
