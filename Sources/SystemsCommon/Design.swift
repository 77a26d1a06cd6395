package import EngineTypes
package import Estate
package import Planning

/// All inputs from which the hosts' desired state is derived. Its own properties say what the operator wants,
/// ``observed`` says what was found, and ``services`` are called by cluster steps.
package struct Design: Sendable {
    package var estate: Estate
    package var stacks: [Stack]
    /// The estate's stacks that the deployment of a single one leaves alone.
    package var otherStacks: [Stack] = []
    package var certificates: Certificates
    /// Docker's `config.json` for the registries that require a login.
    package var logins: SealedText?
    /// The passwords of database users, alert receivers and backups, by secret name.
    package var passwords: [String: Secret] = [:]
    /// The contents of local files that are copied to hosts, by their paths in the estate file.
    package var files: [String: String] = [:]
    /// The files of the estate's directory to include in backups, by relative path. It is empty if backups are off.
    package var directory: [String: String] = [:]
    /// Whether DNS names that currently point elsewhere may be redirected to this estate.
    package var takesOver = false
    package var selection = Selection()
    /// The swap of data that this deployment is a step of. Any other unfinished swap keeps its stacks from being deployed.
    package var ownSwap: PendingSwap?
    package var growth: GrowthTerms?
    /// The warnings about services that are meant to be published but that visitors cannot reach.
    package var ingressWarnings: [Note] = []
    /// The other warnings of `trivet check`, by stack name. A plan shows those of the stacks that change.
    package var stackWarnings: [String: [String]] = [:]
    /// The Prometheus targets of all systems, collected while the hosts' desired state is computed.
    package var scrapeTargets: [ScrapeTarget] = []

    package var observed = Observed()
    package var services = Services()

    package init(estate: Estate, facts: [String: Facts] = [:], stacks: [Stack], certificates: Certificates) {
        self.estate = estate
        self.stacks = stacks
        self.certificates = certificates
        observed.facts = facts
    }

    /// A short form, because most systems read the facts.
    package var facts: [String: Facts] {
        get { observed.facts }
        set { observed.facts = newValue }
    }

    /// Whether the hosts run Ceph, although the volumes may not have moved there yet.
    package var runsCeph: Bool { estate.storage.engine == .ceph || growth?.stagesCeph == true }

    /// Whether this design is for `trivet deploy`, which deploys a single stack.
    package var isSingleStack: Bool { observed.volumeConfigs != nil }

    /// The present state of the hosts and the backups, as far as the desired state depends on it.
    package struct Observed: Sendable {
        /// The facts of each reachable host, by host name.
        package var facts: [String: Facts] = [:]
        /// The volume settings of each host. They are read only for `trivet deploy`, which must preserve the volumes of
        /// other stacks.
        package var volumeConfigs: [String: VolumeConfig]?
        /// The passwords that the database routers accept, by host and then by user. A host without a router is absent.
        package var routerPasswords: [String: [String: [Secret]]] = [:]
        /// The same for the routers of PostgreSQL.
        package var postgresPasswords: [String: [String: [Secret]]] = [:]
        /// The data of a recovered estate that its backups hold. A stack that uses it waits until it has been restored.
        package var recoveredData: [BackupItem] = []
    }

    /// The clients and callbacks that reach beyond the hosts. `System.resources` is pure, and so must not call them.
    package struct Services: Sendable {
        /// The client for the estate's Cloudflare account, or nil if it has none.
        package var cloudflare: (any Cloudflare.AccountAPI)?
        /// The provider at which Trivet keeps the routes' DNS records, or nil if it keeps none.
        package var dnsProvider: (any DNSProvider)?
        /// The directories that the stacks mount from the operator's machine.
        package var localDirectories: (any LocalDirectories)?
        /// Builds an image on a host, and pushes it to the estate's registry. Only an apply sets it.
        package var buildImage: (@Sendable (ServiceBuild, StepContext) async throws -> Void)?
    }
}
