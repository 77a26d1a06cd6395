package import FoundationEssentials

/// The data that `trivet storage` shows.
package struct StorageReport: Sendable, Equatable, Codable {
    /// One Ceph OSD and its disk.
    package struct Disk: Sendable, Equatable, Codable {
        package var host: String
        /// The OSD's name, such as `osd.0`.
        package var name: String
        package var isUp: Bool
        /// Whether Ceph may place data on this OSD.
        package var isIn: Bool
        package var space: Amount?
        /// The number of placement groups with a replica on this OSD.
        package var parts: Int?
        /// When the OSD went down, if Ceph knows.
        package var since: Date?
        /// The next step for the operator, if the OSD has a problem.
        package var advice: String?

        package init(
            host: String,
            name: String,
            isUp: Bool,
            isIn: Bool,
            space: Amount?,
            parts: Int? = nil,
            since: Date? = nil
        ) {
            self.host = host
            self.name = name
            self.isUp = isUp
            self.isIn = isIn
            self.space = space
            self.parts = parts
            self.since = since
        }
    }

    /// The state of one host's Ceph daemons and CephFS mount.
    package struct Place: Sendable, Equatable, Codable {
        package var host: String
        /// Whether the host's monitor is in the quorum, or nil if it has no monitor or its state is unknown.
        package var monitor: Bool?
        /// The state of the host's metadata server, such as `active` or `standby`, or nil if it has none.
        package var server: String?
        /// The state of the host's CephFS mount, or nil if its agent does not respond.
        package var files: CephMountStatus?

        package init(host: String, monitor: Bool? = nil, server: String? = nil, files: CephMountStatus? = nil) {
            self.host = host
            self.monitor = monitor
            self.server = server
            self.files = files
        }
    }

    /// The automatic snapshots of the volumes.
    package struct Snapshots: Sendable, Equatable, Codable {
        package var count: Int
        package var oldest: Date?
        /// An estimate of the bytes that only snapshots of any kind still refer to.
        package var bytes: Int?

        package init(times: [Date], bytes: Int?) {
            count = times.count
            oldest = times.min()
            self.bytes = bytes
        }
    }

    package var snapshots: Snapshots?
    package var status: StorageStatus
    package var problems: [String]
    package var doing: [String]
    /// The estimated seconds until recovery completes, if known.
    package var remaining: Int?
    package var mayLoseAHost: Bool
    /// The reason why storage is not fault-tolerant, or nil if it is.
    package var refusal: String?
    package var places: [Place]
    package var disks: [Disk]
    /// The bytes that can still be written to CephFS, after allowing for replication.
    package var left: Int?
    /// Ceph's own message for each health warning.
    package var details: [String]

    /// Builds the report that `trivet storage` shows.
    ///
    /// - Parameter hosts: the names of the estate's hosts, or nil if they are unknown.
    package init(
        status: StorageStatus,
        places: [Place] = [],
        disks: [Disk] = [],
        hosts: Set<String>? = nil,
        left: Int? = nil,
        details: [String] = []
    ) {
        self.status = status
        problems = status.problems
        doing = status.doing
        remaining = status.remaining
        refusal = status.isCeph ? status.refusal : "each volume is stored on one host only"
        mayLoseAHost = refusal == nil
        self.places = places
        self.disks = disks.map { $0.advised(places: places, hosts: hosts) }
        self.left = left
        self.details = details
    }
}
