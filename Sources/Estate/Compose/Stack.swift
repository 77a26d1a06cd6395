/// A Compose application that has been validated and converted for `docker stack deploy`.
package struct Stack: Codable, Sendable, Equatable {
    package var name: String
    /// The YAML that is passed to `docker stack deploy --compose-file`.
    package var text: SealedText
    /// The config and secret files that the YAML refers to.
    package var attachments: [Stack.Attachment] = []
    /// The stack's services, sorted by name.
    package var services: [Stack.Service] = []
    /// The volumes that use Trivet's volume driver, sorted by name.
    package var volumes: [DeployableVolume] = []
    /// The services' mounts of external volumes.
    package var externalUses: [ExternalUse] = []
    /// The external networks, volumes, configs and secrets that the services use.
    package var externals: [ExternalPart] = []
    /// The external networks that connect services to another reverse proxy. If one does not exist, the stack creates
    /// its own network instead.
    package var proxyNetworks: [String] = []
    /// The Docker names of the networks that the stack creates.
    package var networks: [String] = []
    /// Remarks to show in the plan, such as which bind mounts became volumes or configs.
    package var remarks: [String] = []
    /// The paths on the operator's machine that the stack reads outside the estate's directory.
    package var outsidePaths: [String] = []
    /// Whether new services are created with zero replicas, because the stack's data still has to be migrated from an
    /// old server.
    package var beginsPaused = false
    /// Whether the estate file sets `paused: true` for the stack.
    package var isPausedInFile: Bool?
    /// The one service to deploy, if all others are to stay as they are for now.
    package var onlyService: String?
    /// The serving tasks of the services whose first new replica is checked alone, by the service's full name.
    package var heldServices: [String: [String]]?
    /// How long a deployment waits for each job, in seconds.
    package var timeout = 300
    /// Docker's `config.json` with the logins of the estate's registries.
    package var logins: SealedText?
    /// A digest of each registry's credentials, stored on services in the label ``Labels/login``.
    package var loginDigests: [String: String]?
    /// The name and port of the estate's own registry.
    package var ownRegistry: String?
    /// The MTU of the private network, if it must be set explicitly on the stack's networks.
    package var networkMTU: Int?
    /// Whether a service that started on another host would not find its volumes there.
    package var hasVolumesPerHost: Bool?
    /// Whether the apply cannot reach all hosts, and so may have missed containers with anonymous volumes.
    package var hasUnseenHosts: Bool?
    /// Whether an observation only asks if the services would get image volumes.
    package var asksForImageVolumes: Bool?
    /// The images that Trivet builds for the stack, or nil if there are none. They are not sent with the stack.
    package var builds: [ServiceBuild]?
    /// Whether a recovered service keeps its last image, because the files to build it from are missing.
    package var lacksSourceCode: Bool?
    /// Whether the stack can write to one of the estate's databases.
    package var usesDatabases: Bool?
    /// Whether the stack ran in the estate that is being recovered.
    package var isRecovered: Bool?
    /// The value of ``sharing``, which stacks from older versions lack.
    var storedSharing: StackSharing?
}

extension Stack {
    /// A config or secret file that is deployed along with the stack's YAML.
    package struct Attachment: Codable, Sendable, Equatable {
        /// The path relative to the stack's YAML file, such as `configs/site.conf`.
        package var path: String
        package var content: SealedText
    }

    /// The properties of a service that are needed to plan its deployment.
    package struct Service: Codable, Sendable, Equatable {
        package var name: String
        package var image: String
        /// The number of replicas, or nil for a global service.
        package var replicas: Int?
        /// A hash of the service's generated YAML and of the networks, volumes, configs and secrets that it uses. It
        /// shows whether the service has changed.
        package var configuration: String
        /// Whether every plan moves the service to the digest that its tag points to. If false, the digest stays until
        /// the image's line changes or an update replaces it.
        package var isFollowed = false
        /// The digest-pinned image that the service last ran, if Swarm does not know it, as after a disaster recovery.
        /// It is deployed because the tag may have moved since.
        package var lastImage: String?
        package var routes: [Route] = []
        /// The container ports, such as `80/tcp`, that are published on a host port chosen by Docker.
        package var chosenPorts: [String] = []
        /// The fixed host ports that the service publishes, such as `25` and `53/udp`.
        package var fixedPorts: [OpenPorts] = []
        /// Whether the service uses the host's network, in which case its ports are unknown.
        package var hasHostNetwork = false
        /// Whether the service can write to a volume of any kind, or to a directory of its host.
        package var keepsFiles: Bool?
        package var privileges: [Privilege] = []
        /// The settings that the stack's YAML cannot express, or nil if there are none.
        package var containerSettings: ContainerSettings?
        /// The Swarm placement constraints, such as `node.labels.disk == ssd`.
        package var constraints: [String] = []
        /// The volumes that several tasks share but only one host can mount, or nil if there are none. A placement
        /// constraint for each (see ``VolumeLabel``) keeps those tasks on the same node.
        package var groupVolumes: [String]?
        /// The mounts that limit the hosts on which the service finds its files, or nil if there are none.
        package var hostMounts: [HostMount]?
        /// The host paths and local Docker volumes that the service writes to, sorted, or nil if there are none.
        package var hostData: [String]?
        /// The number of hosts that the replicas need, if the service may run only on nodes with its ``FilesLabel``.
        package var pinnedHosts: Int?
        /// Whether the service has one of ``Labels/failoverConstraints``, which move its tasks off a lost host
        /// immediately.
        package var leavesLostHost = false
        /// Whether the service is a job that runs to completion on each deployment of its stack.
        package var isJob = false
        /// The services that are listed in this service's `depends_on`.
        package var needs: [String] = []
        /// The dependencies with `condition: service_healthy`, or nil if there are none.
        package var healthyNeeds: [String]?
        /// The range of image tags that automatic updates may switch the service to.
        package var tags: TagRange?
        /// The reason why the image is pulled although the Compose file asks to build it.
        package var buildProblem: String?
        /// Whether a deploy token may switch the service to another tag of its image's repository.
        package var takesReleases: Bool?
        /// The revision of the last edit in each mounted directory of the service, by volume. The plan sets it.
        package var revisions: [String: String]?
        /// Whether the service's `pull_policy` asks for the tag's newest image.
        package var pullsAlways: Bool?
    }
}

extension Stack {
    /// The Docker names of the volumes that the services mount, including external ones. A stack may declare more.
    package var mountedVolumes: [String] {
        let yaml = text.reveal()
        guard !yaml.isEmpty, let document = try? StackDocument(yaml) else { return volumes.map(\.name) }
        let names: [String] = services.flatMap { document.volumes(of: $0.name, in: name) }
        return Set(names).sorted()
    }

    /// One warning for each path that the stack reads outside the estate's directory.
    package var outsideWarnings: [String] {
        outsidePaths.map { "The stack \(name) reads \($0), outside the estate's directory." }
    }
}

extension Stack.Service {
    /// Whether an image has the service's configured tag, or a tag that automatic updates may switch it to.
    package func accepts(_ other: ImageReference) -> Bool {
        let own = ImageReference(image)
        return other.tag == own.tag
            || own.digest == nil && other.repository == own.repository
                && tags?.allows(other.version, from: own.version) == true
    }
}

/// An external network, config, secret or volume, which must exist before the stack is deployed.
package struct ExternalPart: Codable, Sendable, Hashable {
    package enum Kind: String, Codable, Sendable { case network, config, secret, volume }
    package var kind: Kind
    package var name: String

    package init(_ kind: Kind, _ name: String) {
        self.kind = kind
        self.name = name
    }
}

/// A service's mount of a volume that is `external` to its stack.
package struct ExternalUse: Codable, Sendable, Equatable {
    /// The volume's full Docker name.
    package var volume: String
    /// The Compose file that declares the mount.
    package var file: String
    package var line: Int
    package var column: Int
    package var path: String
}

/// A volume that Trivet's volume driver creates.
package struct DeployableVolume: Sendable, Equatable, Codable {
    /// The directory on every host that contains `volumes`.
    package static let storageRoot = "/srv/trivet"

    /// The volume's Docker name: `<stack>_<volume>`, unless the Compose file sets `name`.
    package var name: String
    /// The size limit in bytes, or nil for no limit.
    package var quota: Int?
    /// Whether only one host at a time may mount the volume.
    package var exclusive: Bool
    package var snapshots: SnapshotSchedule?
    /// The mounted directory whose files and edits are copied into the volume, relative to the estate's directory.
    package var seed: String?
    /// Whether the volume replaces a mounted directory, which may be missing.
    package var replacesDirectory: Bool?
    /// Whether the volume replaces a directory that all services of its stack mount read-only.
    package var isReadOnly: Bool?
    /// The service's numeric `uid[:gid]`, which becomes the owner of the volume's initial files.
    package var owner: String?
    /// The volumes of the mounted directories inside this one, by their relative paths. It has no files there itself.
    package var nested: [String: String]?
    /// Whether a service mounts the volume read-only, so that Docker cannot create the mount points for ``nested``.
    package var needsMountPoints: Bool?

    package init(name: String, quota: Int? = nil, exclusive: Bool = true, snapshots: SnapshotSchedule? = nil) {
        self.name = name
        self.quota = quota
        self.exclusive = exclusive
        self.snapshots = snapshots
    }
}

/// The result of converting a stack's Compose files, with any errors and notes.
package struct ComposeResult: Sendable, Equatable {
    /// The converted stack, or nil if there are errors.
    package var stack: Stack?
    package var faults: [Fault]
    package var notes: [Note]
    /// The Compose and env files that were read.
    package var parsedFiles: Set<String> = []
}
