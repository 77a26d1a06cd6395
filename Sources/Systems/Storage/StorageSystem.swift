package import Estate
package import Planning

/// Defines Ceph's packages, settings and units for three or more hosts. ``CephPlanner`` forms the cluster.
package enum StorageSystem: System {
    package static let name = SystemName("storage")

    package static let held = ["ceph-common", "ceph-fuse", "ceph-mds", "ceph-mgr", "ceph-mon", "ceph-osd"]
    private static let targets = ["ceph", "ceph-mon", "ceph-mgr", "ceph-osd", "ceph-mds"]
    private static let daemons = ["ceph-mon@", "ceph-mgr@", "ceph-osd@", "ceph-mds@"]
    /// An empty directory that is used as the Ceph manager's module path. The modules take 195 MB, and on Debian 13
    /// each fails with a Python error.
    ///
    /// To use the balancer, `ceph fs status` or the Prometheus module on Debian 12, remove both `mgr` lines from
    /// `ceph.conf`. The next apply restores them.
    static let noModules = "/etc/ceph/no-modules"

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard design.runsCeph else { return [] }
        let estate = design.estate
        let settings = CephSettings.file(
            fsid: design.certificates.identity,
            monitors: Array(estate.hosts.prefix(monitors(of: estate))),
            host: host,
            network: estate.network.privateRange,
            memory: design.facts[host.name]?.memoryBytes ?? 0
        )
        let hasFuse = design.facts[host.name]?.canInstallCephFuse ?? true
        let packages = held.filter { hasFuse || $0 != "ceph-fuse" }
        return [
            .directory(Directory("/etc/ceph")),
            .directory(Directory(noModules)),
            .file(File(CephNames.settings, SealedText(settings))),
            .file(File("/etc/systemd/system/ceph-crash.service.d/trivet.conf", SealedText(crash))),
            .file(File(relinkPath, SealedText(osdDisk.script("relink") + " \"$1\"\n"))),
        ]
            + daemons.map { unit in
                let text = unit == "ceph-osd@" ? daemon + relink + ownDisk : daemon
                return .file(File("/etc/systemd/system/\(unit).service.d/trivet.conf", SealedText(text)))
            } + [
                .packages(Packages("storage", packages, held: packages))
            ] + targets.map { .unit(Unit("\($0).target")) }
    }

    /// A drop-in that restarts Ceph daemons without limit and protects them from the OOM killer. It also restarts after
    /// a clean exit, which is how an OSD stops when it is marked down six times in ten minutes.
    private static let daemon = """
        [Unit]
        After=chrony.service
        StartLimitIntervalSec=0

        [Service]
        Restart=always
        RestartSec=2
        OOMScoreAdjust=-500

        """

    static let osdDisk = ShellFile(PackageResources.osd_disk_sh)
    private static let relinkPath = "/etc/trivet/relink-osd"
    private static let relink = "ExecStartPre=-+/bin/sh \(relinkPath) %i\n"

    /// Gives the OSD's device to the user `ceph`, because it belongs to root after each boot. That user can change the
    /// link to the device, so the target must be a BlueStore disk.
    static let ownDisk = """
        ExecStartPre=+/bin/sh -c 'disk=$$(readlink -e /var/lib/ceph/osd/ceph-%i/block); \
        if [ -b "$$disk" ] && head -c 22 "$$disk" | grep -q "^bluestore block device"; then chown ceph:ceph "$$disk"; fi'

        """

    /// A drop-in that keeps `ceph-crash` from starting, because it reports to a manager module that is not loaded.
    private static let crash = """
        [Unit]
        ConditionPathExists=/etc/ceph/ceph.client.crash.keyring

        """

    /// The memory in GB that a host needs without applications. Ceph's monitor and metadata server together add 1 GB,
    /// and so does each disk.
    package static func memoryNeeded(by host: Host, of estate: Estate) -> Int {
        memoryNeeded(disks: estate.storage.engine == .ceph ? host.disks.count : 0)
    }

    package static func memoryNeeded(disks: Int) -> Int { disks == 0 ? 1 : 2 + disks }

    /// The number of Ceph monitors: three, or five with seven or more hosts. They run on the first hosts in the estate
    /// file, so that the choice is stable.
    static func monitors(of estate: Estate) -> Int { estate.hosts.count < 7 ? 3 : 5 }

    package static func clusterStep(in design: Design) -> (any ClusterStep)? {
        design.runsCeph ? CephStep(ceph(of: design)) : nil
    }

    package static func ceph(of design: Design) -> CephGoal {
        let estate = design.estate
        return CephGoal(
            fsid: design.certificates.identity,
            members: estate.hosts.enumerated().map { index, host in
                CephGoal.Member(
                    host: host.name,
                    address: host.address,
                    isMonitor: index < monitors(of: estate),
                    isServer: index < 3,
                    disks: host.disks,
                    fileBytes: host.fileBytes
                )
            },
            settings: CephSettings.stored + [
                CephGoal.Setting("global", "ms_bind_port_max", "\(estate.cephPorts.upperBound)"),
                CephSettings.reconnectTimeout(
                    hasKernelClients: design.facts.values.contains(where: estate.storage.usesKernelClient)
                ),
            ],
            ratios: CephSettings.ratios,
            muted: CephSettings.muted,
            pools: CephSettings.pools(disks: estate.hosts.map(\.disks.count).reduce(0, +)),
            fileSystem: CephSettings.fileSystem,
            users: CephSettings.users
        )
    }
}
