/// A Compose file made fit for `docker stack deploy`.
package struct Stack: Codable, Sendable, Equatable {
    package var name: String
    /// What `docker stack deploy --compose-file` gets.
    package var text: SealedText
    /// What the YAML refers to: the contents of configs and secrets.
    package var attachments: [Stack.Attachment]
    /// Sorted by name.
    package var services: [Stack.Service]
    /// Those of its volumes that are Trivet's; sorted by name.
    package var volumes: [DeployableVolume]
    /// Where its services use volumes that it does not make itself.
    package var externalUses: [ExternalUse]
    /// What its services use and somebody else makes.
    package var externals: [ExternalPart] = []
    /// External networks that lead to another proxy. Where one does not exist, the stack has one of its own in its place.
    package var proxyNetworks: [String] = []
    /// As Docker knows them.
    package var networks: [String] = []
    /// What the plan says of it, such as what became of each path beside the Compose file.
    package var remarks: [String] = []
    /// The files and directories outside the estate's directory that it reads on the operator's machine.
    package var outsidePaths: [String] = []
    /// It has yet to move in: its new services are made paused.
    package var beginsPaused = false
    /// Seconds for which a deployment waits for each job.
    package var timeout = 300
    /// Docker's `config.json` with the logins of the estate's registries.
    package var logins: SealedText?
    /// The value of ``Labels/login`` for each registry with a login.
    package var loginDigests: [String: String]?
    /// The name and port of the estate's own registry.
    package var ownRegistry: String?
    /// The MTU of the private network, where the stack's networks must name it.
    package var networkMTU: Int?

    package init(
        name: String,
        text: SealedText,
        attachments: [Stack.Attachment] = [],
        services: [Stack.Service] = [],
        volumes: [DeployableVolume] = [],
        externalUses: [ExternalUse] = []
    ) {
        self.name = name
        self.text = text
        self.attachments = attachments
        self.services = services
        self.volumes = volumes
        self.externalUses = externalUses
    }
}

extension Stack {
    /// A file beside the YAML of a stack.
    package struct Attachment: Codable, Sendable, Equatable {
        /// Relative to the YAML, such as `configs/site.conf`.
        package var path: String
        package var content: SealedText

        package init(path: String, content: SealedText) {
            self.path = path
            self.content = content
        }
    }

    /// What a plan needs to know of a service.
    package struct Service: Codable, Sendable, Equatable {
        package var name: String
        package var image: String
        /// Nil for a service that runs once on every host.
        package var replicas: Int?
        /// Digest of the service as rendered, with the networks, volumes, configs and secrets it uses.
        package var configuration: String
        package var routes: [Route]
        /// Those of its ports, such as `80/tcp`, for which Docker chooses one of the host.
        package var chosenPorts: [String]
        /// Those that it has on the hosts that run it, such as `25` and `53/udp`.
        package var fixedPorts: [OpenPorts]
        /// Its ports are the hosts' own, and no file says which they are.
        package var hasHostNetwork: Bool
        package var privileges: [Privilege] = []
        /// Swarm's, such as `node.labels.disk == ssd`.
        package var constraints: [String] = []
        /// The volumes whose ``VolumeLabel`` it requires. Nil if there are none.
        package var groupVolumes: [String]?
        /// It has the constraint ``Labels/notLost``.
        package var leavesLostHost = false
        /// It runs to its end in each deployment of its stack.
        package var isJob = false
        /// The services in its `depends_on`.
        package var needs: [String] = []
        /// The tags that updates may have moved it to.
        package var tags: TagRange?
        /// Whether each plan asks the registry what the tag leads to. Of other images it is asked when the stack is deployed anyway.
        package var isFollowed: Bool
        /// The image with the digest that ran last, in an estate that is recovered: it runs again, whatever the tag leads to now.
        package var lastImage: String?

        package init(
            name: String,
            image: String,
            replicas: Int?,
            configuration: String,
            isFollowed: Bool = false,
            lastImage: String? = nil,
            routes: [Route] = [],
            chosenPorts: [String] = [],
            fixedPorts: [OpenPorts] = [],
            hasHostNetwork: Bool = false
        ) {
            self.name = name
            self.image = image
            self.replicas = replicas
            self.configuration = configuration
            self.isFollowed = isFollowed
            self.lastImage = lastImage
            self.routes = routes
            self.chosenPorts = chosenPorts
            self.fixedPorts = fixedPorts
            self.hasHostNetwork = hasHostNetwork
        }
    }
}

extension Stack {
    /// One line for each path outside the estate's directory.
    package var outsideWarnings: [String] {
        outsidePaths.map { "The stack \(name) reads \($0), outside the estate's directory." }
    }
}

extension Stack.Service {
    /// Whether the image has its tag, or one that an update may have moved it to.
    package func accepts(_ other: ImageReference) -> Bool {
        let own = ImageReference(image)
        return other.tag == own.tag
            || own.digest == nil && other.repository == own.repository
                && tags?.allows(other.version, from: own.version) == true
    }
}

/// A network, config, secret or volume that must be there before the stack is.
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
    /// As Docker knows it.
    package var volume: String
    /// Where it stands in the Compose file.
    package var file: String
    package var line: Int
    package var column: Int
    package var path: String
}

/// A volume that Trivet's driver makes.
package struct DeployableVolume: Sendable, Equatable, Codable {
    /// As Docker knows it: `<stack>_<volume>`, unless the Compose file names it.
    package var name: String
    /// In bytes; nil for as much as there is.
    package var quota: Int?
    /// On one host at a time.
    package var exclusive: Bool
    package var snapshots: SnapshotSchedule?
    /// The directory from which it is filled when it is made, as the estate's directory sees it.
    package var seed: String?
    /// The numeric user of its service, who gets those files.
    package var owner: String?

    package init(name: String, quota: Int? = nil, exclusive: Bool = true, snapshots: SnapshotSchedule? = nil) {
        self.name = name
        self.quota = quota
        self.exclusive = exclusive
        self.snapshots = snapshots
    }
}

/// What came of a stack's Compose file.
package struct ComposeReading: Sendable, Equatable {
    /// Nil when there is any fault.
    package var stack: Stack?
    package var faults: [Fault]
    package var notes: [Note]
    /// The Compose and env files that were read.
    package var parsedFiles: Set<String> = []

    package init(stack: Stack?, faults: [Fault], notes: [Note] = []) {
        self.stack = stack
        self.faults = faults
        self.notes = notes
    }
}
