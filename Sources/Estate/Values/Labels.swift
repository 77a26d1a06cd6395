/// The labels that Trivet sets on Swarm objects. Agents read each service's settings from them.
package enum Labels {
    /// The reserved prefix of Trivet's labels. Compose files may use it only for ``proxyReload``.
    package static let prefix = "trivet."
    /// A container label from the Compose file. With the value `off`, agents never reload the container's proxy.
    package static let proxyReload = "trivet.proxy-reload"
    /// Docker's own label for the stack a service belongs to.
    package static let stack = "com.docker.stack.namespace"
    /// Holds the estate's name. Trivet may remove a stack with this label once it is no longer in the estate file.
    package static let estate = "trivet.estate"
    /// The label that holds a hash of the service's generated configuration, which shows whether the service has
    /// changed.
    package static let configuration = "trivet.configuration"
    /// Lists the digests of the environment variables that the console may show. See ``PlainVariables``.
    package static let plainVariables = "trivet.plain-variables"
    /// Lists the service's routes as space-separated `name[/path]:containerPort` pairs.
    package static let routes = "trivet.routes"
    /// Lists the service's private ports as space-separated `address:port:containerPort` entries.
    package static let relayedPorts = "trivet.private-ports"
    /// Holds the Prometheus endpoint of the service's tasks, as `containerPort/path`.
    package static let metrics = "trivet.metrics"
    /// Marks the Swarm node of a host that none of the other hosts can reach.
    package static let lost = "trivet.lost"
    /// The placement constraint that moves a service's tasks off a node as soon as it is marked as lost.
    package static let notLost = "node.labels.\(lost)!=yes"
    /// Marks a lost node whose background services may move too.
    package static let vacated = "trivet.vacated"
    /// The placement constraint that background services have instead of ``notLost``.
    package static let notVacated = "node.labels.\(vacated)!=yes"
    /// Marks a node that a failover has paused, so that background services cannot start there yet.
    package static let routesFirst = "trivet.routes-first"
    /// A service with either of these constraints has fast failover.
    package static let failoverConstraints: Set<String> = [notLost, notVacated]
    /// A service label that Trivet sets and immediately rolls back. This restores the service's rollback status, which
    /// a forced update clears.
    package static let rolledBack = "trivet.rolled-back"
    /// Marks a paused service, and holds the number of replicas to restore when it is resumed.
    package static let paused = "trivet.paused"
    /// Marks a service that is paused only because the estate file pauses its stack.
    package static let pausedByFile = "trivet.paused-by-file"
    /// Marks the temporary service of `trivet run`, and holds the stack of the service that it copies.
    package static let oneOff = "trivet.one-off"
    /// Holds the Unix time at which `trivet run` last confirmed that it still needs its temporary service.
    package static let renewed = "trivet.renewed"
    /// Marks the services, containers and network of a stack's copy, and holds the stack. ``oneOff`` holds the copy's name.
    package static let copyOf = "trivet.rehearsal"
    /// Holds the Unix time at which a copy ends.
    package static let copyEnds = "trivet.copy-ends"
    /// Holds the host of a copy.
    package static let copyHost = "trivet.copy-host"
    /// Holds the CephFS snapshots that a copy reads, separated by spaces.
    package static let copySnapshots = "trivet.copy-snapshots"
    /// Holds the unique ID of a job's run.
    package static let run = "trivet.run"
    /// Marks a run of a scheduled job, and holds the job's name.
    package static let job = "trivet.job"
    /// The label of a service that stays stopped after it exits successfully. Its value identifies the last task that
    /// exited successfully.
    package static let ended = "trivet.ended"
    /// Lists, as JSON, the host paths and the local Docker volumes that the service writes to.
    package static let hostData = "trivet.host-data"
    /// Lists, as JSON, the ``HostMount``s of a service that runs only on the nodes with its ``FilesLabel``.
    package static let files = "trivet.files"
    /// Lists the node labels that came from the estate file, separated by commas.
    package static let given = "trivet.labels"
    /// The node label with the host's name in the estate, for placement constraints.
    package static let host = "trivet.host"
    /// Marks the Swarm config that lists the images that a stack has run, and holds the stack's name.
    package static let pastImages = "trivet.past-images"
    /// Marks the Swarm config that stores the state of automatic image updates.
    package static let updates = "trivet.updates"
    /// The label of a service while one of its tasks is moved to even out the hosts. Its value records what to undo
    /// afterwards: the temporary placement constraint, or the original number of replicas.
    package static let balancing = "trivet.moving"
    /// Marks a service that is paused while its data is being replaced. The value is a ``HoldReason``.
    package static let held = "trivet.undoing"
    /// The label that lists, as JSON, the data replacements that must finish before a paused service can start again.
    /// It is set together with ``held``.
    package static let swaps = "trivet.swaps"
    /// The label that holds a keyed hash of the service's registry credentials. Docker does not reveal stored
    /// credentials, so the hash is how Trivet detects that they changed.
    package static let login = "trivet.login"
    /// Holds the service's image update policy: `auto`, `notify`, `token` or `off`.
    package static let update = "trivet.update"
    /// Holds the revisions of the mounted directories that a service's containers were started with.
    package static let mountedFiles = "trivet.mounted-files"
    /// Lists the volumes that a service mounts only because they are inside its mounted directories, separated by spaces.
    package static let nestedVolumes = "trivet.nested-volumes"
    /// Holds the Compose file's image of a service with `update: token`. A released image stays while this is current.
    package static let declaredImage = "trivet.declared-image"
    /// Marks the Swarm config with a stack's releases, and holds the stack's name.
    package static let releases = "trivet.releases"
    /// Marks the Swarm configs with the services that a release has replaced, and holds `STACK/NUMBER`.
    package static let releaseSpecs = "trivet.release-specs"
    /// Lists the tasks that get all of a service's visitors while a release checks its first replica.
    package static let provenTasks = "trivet.proven-tasks"
    /// Holds a service's own update settings, as JSON, while a release overrides them.
    package static let ownUpdateConfig = "trivet.own-update-config"
}

/// The reason why Trivet paused a service automatically.
package enum HoldReason: String, Sendable {
    /// An update is being rolled back. The data may be only partly restored, so only that rollback or the operator may
    /// resume the service.
    case rollback = ""
    /// One of the service's volumes is being replaced. Once the new volume is in place, `trivet apply` may resume the
    /// service.
    case replacement
}
