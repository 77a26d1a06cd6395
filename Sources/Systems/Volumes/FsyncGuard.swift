import Estate
package import Planning

/// Keeps the kernel's CephFS client from acknowledging a write that Ceph has refused.
/// See docs/internals/files.md, "The fsync guard".
package enum FsyncGuard {
    package static let unit = "trivet-fsync-guard.service"
    package static let unitID = ResourceID(kind: Unit.kind, name: unit)
    /// The advice for a host on which the guard cannot run.
    package static let alternatives =
        "set `client: fuse` under `storage:` in the estate file, which is slower and needs no guard, or `fsync_guard: off`, which risks lost writes"

    private static let unitPath = "/etc/systemd/system/\(unit)"
    private static let programPath = "/etc/trivet/fsync-guard.bt"
    private static let program = String(decoding: PackageResources.fsync_guard_bt, as: UTF8.self)

    static func resources(factor: Int) -> [Resource] {
        [
            .packages(Packages("fsync-guard", ["bpftrace"])),
            .file(File(programPath, SealedText(program))),
            .file(File(unitPath, SealedText(unitText(factor: factor)))),
            .unit(Unit(unit, watches: [programPath, unitPath], alternative: alternatives)),
        ]
    }

    /// Returns the guard's systemd unit, which starts before the mount and stops after it. A failed start does not
    /// delay the mount, and is retried without limit.
    private static func unitText(factor: Int) -> String {
        """
        [Unit]
        Description=Kills a process whose fsync on CephFS would hide a failed write
        Before=\(Mount.unit)
        StartLimitIntervalSec=0

        [Service]
        Type=notify
        NotifyAccess=all
        ExecStartPre=/usr/sbin/modprobe ceph
        # Sending a signal counts as unsafe.
        ExecStart=/usr/bin/bpftrace --unsafe -B line \(programPath)
        Restart=always
        # Each start compiles the program, so a guard that cannot start must not retry at once.
        RestartSec=5
        OOMScoreAdjust=-900
        TimeoutStartSec=\(30 * factor)

        [Install]
        WantedBy=multi-user.target

        """
    }
}
