import Estate

/// The state of one host's MariaDB, as reported by that host.
package struct HostDatabase: Sendable, Equatable, Codable {
    package enum Unit: String, Sendable, Codable {
        /// MariaDB is not installed.
        case absent
        case stopped, failed
        /// The server is recovering, joining the cluster or waiting for other members.
        case starting
        case running
        case stopping
    }

    /// A Galera position: the cluster's UUID and the sequence number of the last committed transaction.
    package struct Position: Sendable, Equatable, Hashable, Codable {
        package var cluster: String
        package var change: Int

        package init(_ cluster: String, _ change: Int) {
            self.cluster = cluster
            self.change = change
        }
    }

    /// The cluster's membership when this member last had a quorum, as Galera saved it in `gvwstate.dat`.
    package struct View: Sendable, Equatable, Codable {
        /// The number of the membership view. Later views have higher numbers.
        package var number: Int
        /// The UUIDs of the members. A member gets a new UUID at each clean start.
        package var members: [String]
        /// The UUID of this host's member.
        package var own: String

        package init(number: Int, members: [String], own: String) {
            self.number = number
            self.members = members
            self.own = own
        }
    }

    /// The status variables of a running server.
    package struct Live: Sendable, Equatable, Codable {
        /// Whether the member has a quorum, and can therefore accept writes.
        package var isPrimary: Bool
        /// Whether the server accepts statements (`wsrep_ready`).
        package var isReady: Bool
        /// Galera's `wsrep_local_state`: 1 is Joining, 2 is Donor, 3 is Joined and 4 is Synced.
        package var state: Int
        package var size: Int
        package var position: Position
        /// The number of replicated transactions that this member has yet to apply.
        package var queue: Int
        /// The oldest transaction in Galera's cache. A joining member that needs older ones needs a full transfer.
        package var keptFrom: Int
        /// The replication bytes that the server has sent and received since it started.
        package var changedBytes = 0
        /// The server's uptime.
        package var seconds = 0
        package var connections = 0
        package var version = ""
        package var isDesynced = false
        /// Whether the server tells the routers that its commits need no majority.
        package var isExemptFromMajority: Bool?

        package init(
            isPrimary: Bool,
            isReady: Bool = true,
            state: Int = 4,
            size: Int = 1,
            position: Position,
            queue: Int = 0,
            keptFrom: Int = 0
        ) {
            self.isPrimary = isPrimary
            self.isReady = isReady
            self.state = state
            self.size = size
            self.position = position
            self.queue = queue
            self.keptFrom = keptFrom
        }

        package var isSynced: Bool { isPrimary && isReady && state == 4 }
    }

    /// A record that the Galera cluster was restarted from a certain transaction without some members. Any later
    /// transactions on those members are not part of the cluster's history.
    package struct Fork: Sendable, Equatable, Hashable, Codable {
        package var from: Position
        package var without: [String]
        /// Whether commits need no majority until one has joined, because the operator started the cluster this way.
        package var exemptsFromMajority: Bool?

        package init(from: Position, without: [String], exemptsFromMajority: Bool = false) {
            self.from = from
            self.without = without
            self.exemptsFromMajority = exemptsFromMajority ? true : nil
        }
    }

    package var unit: Unit
    /// Whether the server was stopped by hand since the host booted.
    package var isHeld = false
    /// Whether the server was started to create a cluster rather than to join one.
    package var isBootstrapping: Bool { didSet { isFounding = isBootstrapping } }
    /// A copy of ``isBootstrapping`` under the key that older (format 1) agents read.
    private var isFounding: Bool?
    /// The Galera position of a stopped server. It is nil if unknown, or if the server was never in a cluster.
    package var position: Position?
    /// The error that prevented reading the Galera position from the member's data.
    package var unreadable: String?
    /// Whether this member was the last of the cluster to stop (Galera's `safe_to_bootstrap`).
    package var wasLast: Bool
    package var view: View?
    package var live: Live?
    /// The configuration files that have changed since the server started, and so require a restart.
    package var stale: [String] = []
    package var forks: [Fork]
    /// The members that may have restarted the cluster since this one was last synced. Only agents report them.
    package var founders: [String]?
    /// Whether the agent has seen that all routers confirm commits on a majority.
    package var routersConfirm: Bool?
    /// The databases in a data directory that has never been part of a cluster.
    package var loose: [String]
    /// The server's last log lines, if it has failed.
    package var lastLogLines: String?
    /// The free bytes on the file system of the data directory, or nil if they were not measured.
    package var room: Int?
    /// Whether the other members are waiting for this one while it commits nothing.
    package var holdsUp: Bool?
    package var statement: SlowStatement?
    /// Whether InnoDB's crash recovery is running. Trivet runs it before starting the unit.
    package var isRecovering: Bool?
    /// The counters from which the agent derives ``idleSeconds``.
    package var activity: MemberActivity?
    /// How long the member has made no progress. It is nil if the member has no work or no agent has measured it.
    package var idleSeconds: Int?

    private enum CodingKeys: String, CodingKey {
        case unit, isHeld, isBootstrapping, isFounding, position, unreadable, wasLast, view, live, stale
        case forks, founders, routersConfirm, loose
        case lastLogLines = "words"
        case room, holdsUp, statement, isRecovering, activity, idleSeconds
    }

    package init(
        unit: Unit,
        isBootstrapping: Bool = false,
        position: Position? = nil,
        unreadable: String? = nil,
        wasLast: Bool = false,
        view: View? = nil,
        live: Live? = nil,
        forks: [Fork] = [],
        loose: [String] = []
    ) {
        self.unit = unit
        self.isBootstrapping = isBootstrapping
        isFounding = isBootstrapping
        self.position = position
        self.unreadable = unreadable
        self.wasLast = wasLast
        self.view = view
        self.live = live
        self.forks = forks
        self.loose = loose
    }

    /// The free bytes below which a member leaves the cluster, because it would soon stall.
    package static let minimumFreeBytes = 64 << 20
    /// The free bytes that a member needs to rejoin the cluster.
    package static let rejoinFreeBytes = 256 << 20

    /// The reason why the member cannot be in the cluster now: it is out of disk space or frozen. Otherwise nil.
    package var trouble: String? { lowSpaceProblem ?? (isFrozen ? "it is frozen and blocks the other members" : nil) }

    var lowSpaceProblem: String? {
        guard let room, room < (isDown ? Self.rejoinFreeBytes : Self.minimumFreeBytes) else { return nil }
        return "only \(ByteCount.text(room)) are free in \(DatabaseNames.data)"
    }

    var isFrozen: Bool { holdsUp == true && unit == .running && !hasJustProgressed }

    /// Whether the server runs without Galera. It then counts as down, because it needs a restart to join a cluster.
    package var isStandalone: Bool { isPrimary && live?.position.cluster.isEmpty == true }

    package var isPrimary: Bool { unit == .running && live?.isPrimary == true }
    package var isSynced: Bool { unit == .running && live?.isSynced == true }
    /// Whether the server accepts writes without any other member, or is about to.
    package var leadsAlone: Bool { unit == .starting ? isBootstrapping : isPrimary && live?.size == 1 }
    package var isDown: Bool { unit == .stopped || unit == .failed }

    /// The member's Galera position, whether or not the server is running.
    package var reached: Position? {
        guard unit == .running else { return position }
        // Return nil for a joining member that does not know its cluster's UUID yet.
        return isPrimary || live?.position.cluster.isEmpty == false ? live?.position : nil
    }
}
