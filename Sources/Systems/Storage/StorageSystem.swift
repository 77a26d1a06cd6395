package import Estate
package import Planning

/// Ceph on three hosts and more: its packages, settings and units. What makes a cluster of them is ``CephFormation``.
package enum StorageSystem: System {
    package static let name = SystemName("storage")

    package static let held = ["ceph-common", "ceph-fuse", "ceph-mds", "ceph-mgr", "ceph-mon", "ceph-osd"]
    private static let targets = ["ceph", "ceph-mon", "ceph-mgr", "ceph-osd", "ceph-mds"]
    private static let daemons = ["ceph-mon@", "ceph-mgr@", "ceph-osd@", "ceph-mds@"]
    /// A directory without any manager module.
    /// Loading them takes 195 MB, and on Debian 13 each ends with a Python error. For the balancer, `ceph fs status` or the Prometheus
    /// module on Debian 12 remove both `mgr` lines from `ceph.conf`, until the next apply.
    static let noModules = "/etc/ceph/no-modules"

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard design.estate.storage.engine == .ceph else { return [] }
        let estate = design.estate
        let settings = CephSettings.file(
            fsid: design.certificates.identity,
            monitors: Array(estate.hosts.prefix(monitors(of: estate))),
            host: host,
            network: estate.network.privateRange,
            memory: design.facts[host.name]?.memoryBytes ?? 0
        )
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
                .packages(Packages("storage", held, held: held))
            ] + targets.map { .unit(Unit("\($0).target")) }
    }

    /// An engine that fails three times in a row is tried again all the same, and so is an OSD that was called down six times in ten
    /// minutes and has ended itself, without an error. None is the one that goes when memory is short.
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

    /// Devices belong to root again after each start of the host. The link to the disk lies where the user ceph can change it, so it
    /// counts only where it leads to a disk of Ceph's.
    static let ownDisk = """
        ExecStartPre=+/bin/sh -c 'disk=$$(readlink -e /var/lib/ceph/osd/ceph-%i/block); \
        if [ -b "$$disk" ] && head -c 22 "$$disk" | grep -q "^bluestore block device"; then chown ceph:ceph "$$disk"; fi'

        """

    /// It reports to a manager module that is not loaded.
    private static let crash = """
        [Unit]
        ConditionPathExists=/etc/ceph/ceph.client.crash.keyring

        """

    /// The memory in GB that a host needs without applications. Ceph's monitor and metadata server need one more, and so does each disk.
    package static func memoryNeeded(by host: Host, of estate: Estate) -> Int {
        estate.storage.engine == .ceph && !host.disks.isEmpty ? 2 + host.disks.count : 1
    }

    /// Three, five from seven hosts on; the first of the file, so that the choice is stable.
    static func monitors(of estate: Estate) -> Int { estate.hosts.count < 7 ? 3 : 5 }

    package static func clusterStep(in design: Design) -> (any ClusterStep)? {
        design.estate.storage.engine == .ceph ? CephStep(ceph(of: design)) : nil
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
                    disks: host.disks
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
