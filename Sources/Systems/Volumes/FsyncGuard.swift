internal import Estate
internal import Planning

/// Keeps the kernel's CephFS client from acknowledging a write that Ceph has refused.
/// See docs/design/files.md, "The fsync guard".
enum FsyncGuard {
    private static let unit = "trivet-fsync-guard.service"
    private static let unitPath = "/etc/systemd/system/\(unit)"
    private static let programPath = "/etc/trivet/fsync-guard.bt"
    private static let program = String(decoding: PackageResources.fsync_guard_bt, as: UTF8.self)

    static func resources(factor: Int) -> [Resource] {
        [
            .packages(Packages("fsync-guard", ["bpftrace"])),
            .file(File(programPath, SealedText(program))),
            .file(File(unitPath, SealedText(unitText(factor: factor)))),
            .unit(Unit(unit, watches: [programPath, unitPath])),
        ]
    }

    /// The guard starts before the mount and stops after it. If it cannot start, the unit ends as failed, which raises an alert.
    private static func unitText(factor: Int) -> String {
        """
        [Unit]
        Description=Kills a process whose fsync on CephFS would hide a failed write
        Before=\(Mount.unit)
        StartLimitIntervalSec=\(600 * factor)
        StartLimitBurst=5

        [Service]
        Type=notify
        NotifyAccess=all
        ExecStartPre=/usr/sbin/modprobe ceph
        # Sending a signal counts as unsafe.
        ExecStart=/usr/bin/bpftrace --unsafe -B line \(programPath)
        Restart=always
        OOMScoreAdjust=-900
        TimeoutStartSec=\(30 * factor)

        [Install]
        WantedBy=multi-user.target

        """
    }
}
