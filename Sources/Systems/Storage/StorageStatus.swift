package import FoundationEssentials

/// The estate's storage engine and its health, as Ceph reports it. The `directory` engine has no health data.
package struct StorageStatus: Sendable, Equatable, Codable {
    /// The state of replication. Ceph stores each replica of an object on a different host.
    package struct Copies: Sendable, Equatable, Codable {
        /// The number of objects, not counting replicas.
        package var objects = 0
        /// The number of missing replicas.
        package var missing = 0
        /// The fraction of all replicas that is missing, from 0 to 1.
        package var missingShare: Double = 0
        /// The number of replicas that are being moved to other OSDs.
        package var misplaced = 0
        /// The number of unfound objects, which have no available replica.
        package var lost = 0
        /// The number of placement groups that cannot be read or written now.
        package var blocked = 0
        /// The number of placement groups that lack replicas, or are not known to have all of them.
        package var thin = 0
        /// The total number of placement groups.
        package var parts = 0
        /// The number of placement groups that are being recovered or backfilled.
        package var recovering = 0

        package init() {}
    }

    /// The recovery rate per second.
    package struct Pace: Sendable, Equatable, Codable {
        package var objects: Int
        package var bytes: Int

        package init(objects: Int, bytes: Int) {
            self.objects = objects
            self.bytes = bytes
        }
    }

    /// The number of daemons of one type, and how many of them are up.
    package struct DaemonCount: Sendable, Equatable, Codable {
        package var all: Int
        package var working: Int

        package init(all: Int, working: Int) {
            self.all = all
            self.working = working
        }
    }

    /// How a status query to Ceph failed, in cases where storage may still be working.
    package enum Doubt: String, Sendable, Codable {
        /// The query timed out, which is common on a busy host.
        case slow
        /// The query returned an error.
        case failed
    }

    /// The storage engine: `ceph` or `directory`.
    package var engine: String
    /// The reason why Ceph's status could not be read. If it is set, the cluster's figures are unknown.
    package var silence: String?
    /// How the status query failed. It is nil if Ceph responded, or if failing mounts confirm an outage.
    package var doubt: Doubt?
    package var monitors = DaemonCount(all: 0, working: 0)
    /// The hosts whose monitors form the quorum.
    package var quorum: [String] = []
    package var disks = DaemonCount(all: 0, working: 0)
    /// The number of OSDs on which Ceph may place data.
    package var usedDisks = 0
    /// The host of the active metadata server; nil when there is none.
    package var server: String?
    package var serverIsReady = false
    package var standbys = 0
    package var copies = Copies()
    package var pace: Pace?
    /// The used and total bytes of all Ceph disks together.
    package var space: Amount?
    /// When Ceph will be full at the current growth rate, or nil if that is far off or unknown.
    package var fullAt: Date?
    /// The Ceph health warnings that the other properties do not cover.
    package var warnings: [String] = []
    /// Notes about recent problems that may be over by now, or nil if there are none.
    package var remarks: [String]?

    package init(engine: String, silence: String? = nil, doubt: Doubt? = nil) {
        self.engine = engine
        self.silence = silence
        self.doubt = doubt
    }

    package var isCeph: Bool { engine == "ceph" }
}
