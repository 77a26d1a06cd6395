import Estate
import Planning

/// systemd weights that give the host's services priority over containers when CPU or disk I/O is scarce.
enum Weights {
    private static let units = "/etc/systemd/system"

    /// Background units that get no extra priority and keep their own weight or the default. `apt-` matches all units
    /// with that prefix.
    private static let backgroundUnits = [
        "apt-", "cron", "logrotate", "man-db", "trivet-backup", "trivet-requests", "trivet-upgrade",
    ]

    /// The systemd drop-ins that set the weights. A unit's own drop-in masks the general one of the same name, which
    /// exempts the background units. The low number lets other drop-ins and `systemctl set-property` override them.
    ///
    /// Template units, such as Ceph's, run in their own slices. Those slices compete with the containers, so they get
    /// the weights too.
    static let resources =
        backgroundUnits.map { drop("\($0).service", "# Work that can wait.\n") } + [
            drop("system-.slice", "[Slice]\n\(weights)"), drop("service", "[Service]\n\(weights)"),
        ]

    /// The CPU and I/O weights of system services. A container has 100 for both. The maximum CPU weight, 10000, would
    /// leave a container only 1 % during one heavy query. Setting Docker's `cgroup-parent` instead would require a
    /// Docker restart.
    ///
    /// Running units adopt the weights without a restart: on `daemon-reload` in systemd 252, and at the next start of
    /// any unit in 257.
    ///
    /// Only the BFQ scheduler honours I/O weights, and systemd passes it a tenth of this value. BFQ is not Debian's
    /// default and slows fast disks, so the choice of scheduler is left to the operator.
    private static let weights = """
        CPUWeight=1000
        IOWeight=10000

        """

    private static func drop(_ units: String, _ text: String) -> Resource {
        .file(File("\(Self.units)/\(units).d/10-trivet.conf", SealedText(text)))
    }
}
