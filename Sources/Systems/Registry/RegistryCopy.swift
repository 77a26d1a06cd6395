import Estate
import Planning

/// Copies the registry's images from the first host's disk to CephFS, once, when an estate switches to Ceph. The
/// originals are kept, and an estate that returns to plain directories starts with them.
enum RegistryCopy {
    static let old = "/var/lib/docker-registry"
    private static let script = "\(RegistrySystem.directory)/copy"
    private static let service = "trivet-registry-copy.service"
    private static let unitPath = "/etc/systemd/system/\(service)"

    static func resources(for host: Host) -> [Resource] {
        let mark = "\(SharedRegistry.root)/.copied-from-\(host.name)"
        var copy = Unit(service, watches: [script, unitPath], ready: Command("test", ["-e", mark]))
        copy.worksBeforeReady = true
        return [
            .file(File(script, SealedText(copying(to: mark)), mode: "0755")),
            .file(File(unitPath, SealedText(unit))),
            // Stacks are deployed only after their images have been copied.
            .unit(copy),
        ]
    }

    /// Returns the copy script. It keeps files that are already on CephFS, because they were pushed later. Blobs are
    /// copied before the tags that refer to them, and each file gets its final name only when it is complete.
    private static func copying(to mark: String) -> String {
        """
        #!/bin/sh
        # Copies the images that this host kept on its own disk to \(SharedRegistry.root), once.
        # Nothing is removed: when all is well, \(old)/docker may go by hand.
        set -eu
        old=\(old)/docker/registry/v2
        new=\(SharedRegistry.root)/docker/registry/v2
        mark=\(mark)
        mountpoint -q \(VolumeConfig.root)
        install -d -m 0700 -o \(SharedRegistry.owner) \(SharedRegistry.root)
        # The registry's own user may change both trees at any moment: no link in them is followed.
        for tree in \(old) \(SharedRegistry.root); do
            mount --bind $tree $tree
            mount -o remount,bind,nosymfollow $tree
        done
        [ ! -e "$mark" ] || exit 0
        for part in blobs repositories; do
            [ -d "$old/$part" ] || continue
            for directory in docker docker/registry docker/registry/v2 "docker/registry/v2/$part"; do
                install -d -m 0700 -o \(SharedRegistry.owner) "\(SharedRegistry.root)/$directory"
            done
            rsync -rt --ignore-existing --exclude=_uploads --chown=\(SharedRegistry.owner) \\
                --chmod=D0700,F0600 "$old/$part/" "$new/$part/"
        done
        sync -f \(SharedRegistry.root)
        touch "$mark"

        """
    }

    /// The systemd unit for the copy. It does not delay booting, and stays active after the copy has finished.
    private static let unit = """
        [Unit]
        Description=Copies the images on this host's disk to the estate's files, once; the old ones stay
        BindsTo=\(Mount.unit)
        After=\(Mount.unit) \(RegistrySystem.service)
        StartLimitIntervalSec=0

        [Service]
        ExecStart=\(script)
        PrivateMounts=yes
        RemainAfterExit=yes
        Restart=on-failure
        RestartSec=5
        TimeoutStopSec=5

        [Install]
        WantedBy=multi-user.target \(Mount.unit)

        """
}
