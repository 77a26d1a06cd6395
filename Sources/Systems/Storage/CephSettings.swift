import Estate
import Planning

/// The configuration of Trivet's Ceph cluster.
package enum CephSettings {
    /// Returns `ceph.conf`, which holds only host-specific options and those that a daemon needs to reach the cluster.
    /// All others are in Ceph's configuration database, where changes take effect immediately.
    static func file(fsid: String, monitors: [Host], host: Host, network: AddressRange?, memory: Int) -> String {
        """
        # Written by trivet apply. Other settings: `ceph config dump`.
        [global]
        fsid = \(fsid)
        mon host = \(monitors.map { "[v2:\($0.address):3300]" }.joined(separator: ","))
        public network = \(network?.description ?? "\(host.address)/32")
        public addr = \(host.address)
        # The first version of the protocol is spoken nowhere.
        ms bind msgr1 = false
        ms bind ipv6 = false
        auth cluster required = cephx
        auth service required = cephx
        auth client required = cephx
        # What daemons have to say goes to the journal, which is limited.
        log to file = false
        mon cluster log to file = false

        [mon]
        log to stderr = true

        [mgr]
        log to stderr = true
        # Modules cost 200 MB a host, and on Debian 13 none of them loads.
        mgr module path = \(StorageSystem.noModules)
        mgr initial modules =

        [osd]
        log to stderr = true
        crush location = root=default host=\(host.name)
        osd memory target = \(osdMemory(memory, disks: host.disks.count))

        [mds]
        log to stderr = true
        mds cache memory limit = \(cacheMemory(memory))

        """
    }

    /// Returns each OSD's memory target: 10 % of the host's memory, with at most 30 % for all OSDs together. The result
    /// is clamped between Ceph's minimum and its default of 4 GiB.
    static func osdMemory(_ memory: Int, disks: Int) -> Int {
        let share = min(memory / 10, memory * 3 / 10 / max(1, disks))
        return min(4 << 30, max(896 << 20, share)).roundedDown(to: 64 << 20)
    }

    /// Returns the metadata server's cache limit: a sixteenth of the host's memory, from 512 MiB to 4 GiB. The cache
    /// only grows that large if there are enough files.
    static func cacheMemory(_ memory: Int) -> Int {
        min(4 << 30, max(512 << 20, memory / 16)).roundedDown(to: 64 << 20)
    }

    /// The options for Ceph's configuration database, tuned for fast failure detection on a single network.
    static let stored: [CephGoal.Setting] = [
        // Disallow insecure reuse of client IDs. Only old, unpatched Ceph clients need it, and Trivet has none.
        CephGoal.Setting("mon", "auth_allow_insecure_global_id_reclaim", "false"),
        // An OSD is reported down after 8 s without a heartbeat, even if it has been slow before.
        CephGoal.Setting("global", "osd_heartbeat_interval", "2"),
        CephGoal.Setting("global", "osd_heartbeat_grace", "8"),
        CephGoal.Setting("mon", "mon_osd_adjust_heartbeat_grace", "false"),
        // Warn about OSD pings slower than 1000 ms. The default, 5 % of the heartbeat grace, is too low with a
        // shortened grace.
        CephGoal.Setting("global", "mon_warn_on_slow_ping_time", "1000"),
        // A lost monitor is detected after 2 s. The election takes 0.5 s, or 1 s if two monitors call it at once. A
        // false alarm costs 10 ms. The monitors run their periodic checks every 2 s.
        CephGoal.Setting("mon", "mon_lease", "1"),
        CephGoal.Setting("mon", "mon_election_timeout", "0.5"),
        CephGoal.Setting("mon", "mon_tick_interval", "2"),
        // Commit cluster map changes after 50 ms. Ceph's default batches them for up to a second, but they are rare
        // here.
        CephGoal.Setting("mon", "paxos_propose_interval", "0.05"),
        // Clients of a lost monitor switch to another after 3 s, when the election is over. By default they get no new
        // maps for half a minute, which stalls the next metadata server for 20 s.
        CephGoal.Setting("global", "mon_client_ping_interval", "1"),
        CephGoal.Setting("global", "mon_client_ping_timeout", "3"),
        CephGoal.Setting("global", "mon_client_hunt_interval", "1"),
        // After a partition, daemons reconnect within 1 s and find a monitor within 3 s, instead of 15 s and 10 s.
        CephGoal.Setting("global", "ms_max_backoff", "1"),
        CephGoal.Setting("global", "mon_client_hunt_interval_max_multiple", "3"),
        // A client resends requests for a lost OSD once it has a new OSD map. By default it fetches one only after 10
        // to 15 s.
        CephGoal.Setting("global", "objecter_timeout", "1.5"),
        CephGoal.Setting("global", "objecter_tick_interval", "0.5"),
        CephGoal.Setting(CephNames.fenceUser, "objecter_timeout", "0.2"),
        CephGoal.Setting(CephNames.fenceUser, "objecter_tick_interval", "0.1"),
        // A new primary OSD must wait for the lost one's read lease. This shortens the lease from 6.4 s to 3.2 s.
        CephGoal.Setting("global", "osd_pool_default_read_lease_ratio", "0.4"),
        CephGoal.Setting("global", "mds_beacon_interval", "2"),
        CephGoal.Setting("global", "mds_beacon_grace", "8"),
        CephGoal.Setting("mon", "mon_mgr_beacon_grace", "12"),
        // A volume may have 90 scheduled snapshots, plus those for updates and a backup. The default limit is 100.
        CephGoal.Setting("mds", "mds_max_snaps_per_dir", "150"),
        // Turn Ceph's autoscaler off, because Trivet derives the number of placement groups from the number of disks.
        CephGoal.Setting("global", "osd_pool_default_pg_autoscale_mode", "off"),
        // Warn only below 10 % free space, because Trivet monitors the hosts' system disks itself.
        CephGoal.Setting("mon", "mon_data_avail_warn", "10"),
    ]

    /// How long the next metadata server waits for clients to reconnect. It blocklists those that come later.
    ///
    /// `ceph-fuse` follows the short timeouts in ``stored`` and reconnects in two seconds. The kernel client ignores
    /// them and needs up to 40 s unless its agent disconnects it from a lost monitor, so it keeps Ceph's default. A
    /// lost host's clients are blocklisted before the takeover, and are not waited for.
    static func reconnectTimeout(hasKernelClients: Bool) -> CephGoal.Setting {
        CephGoal.Setting("mds", "mds_reconnect_timeout", hasKernelClients ? "45" : "6")
    }

    /// The disk usage limits. They leave enough space to rebuild a lost disk's data, and to delete files when full.
    package static let ratios = CephGoal.Ratios(nearFull: 0.75, backfillFull: 0.85, full: 0.92)

    static let muted = ["MGR_MODULE_ERROR": "no manager module is used, so none is loaded"]

    static let fileSystem = CephGoal.FileSystem(
        name: CephNames.fileSystem,
        metadataPool: CephNames.metadataPool,
        dataPool: CephNames.dataPool,
        // The seconds until an unresponsive client's files are released, and until the client is blocklisted.
        settings: ["session_timeout": 30, "session_autoclose": 120, "standby_count_wanted": 1]
    )

    /// Returns the pools, sized for about 90 placement groups per disk with three replicas.
    static func pools(disks: Int) -> [CephGoal.Pool] {
        let data = max(32, min(2048, (disks * 64 / 3).powerOfTwo))
        return [
            CephGoal.Pool(name: CephNames.metadataPool, placementGroups: max(16, min(64, data / 4))),
            CephGoal.Pool(name: CephNames.dataPool, placementGroups: data),
            CephGoal.Pool(name: CephNames.fencePool, placementGroups: 8, application: "trivet"),
        ]
    }

    /// The Ceph users, each with the least privileges it needs. Fencing involves both monitors and metadata servers.
    static let users = [
        CephGoal.User(
            name: CephNames.user,
            capabilities: [
                "mds": "allow rw", "mon": "allow r", "osd": "allow rw tag cephfs data=\(CephNames.fileSystem)",
            ]
        ),
        CephGoal.User(
            name: CephNames.volumeAdmin,
            capabilities: [
                "mds": "allow rwps", "mon": "allow r", "osd": "allow rw tag cephfs data=\(CephNames.fileSystem)",
            ]
        ),
        CephGoal.User(
            name: CephNames.fenceUser,
            capabilities: [
                // Listing and evicting clients requires full access to the metadata server.
                "mds": "allow *",
                "mgr": "allow r",
                "mon": #"allow r, allow command "osd blocklist", allow command "osd down""#,
                "osd": "allow rwx pool=\(CephNames.fencePool)",
            ]
        ),
    ]
}

extension Int {
    fileprivate func roundedDown(to step: Int) -> Int { self / step * step }
    /// The largest power of two that does not exceed this number.
    fileprivate var powerOfTwo: Int { self < 1 ? 1 : 1 << (Int.bitWidth - 1 - leadingZeroBitCount) }
}
