import Estate
import Planning

/// The additional setup that lets every host run the registry on the same CephFS directory.
enum SharedRegistry {
    static let root = "\(VolumeConfig.root)/registry"
    /// The fixed UID that owns the registry's files, because Debian gives the package's user a different UID on each
    /// host. It is never allocated: it lies above Debian's 65535 and below 100000, where subordinate IDs begin.
    static let owner = 77255
    private static let user = "trivet-registry"
    private static let secret = "\(RegistrySystem.directory)/secret.env"
    private static let mountDropIn = "/etc/systemd/system/trivet-mount.service.d/registry.conf"

    static let watches = [secret, mountDropIn]

    static func files(in design: Design) -> [Resource] {
        let line = [.text("REGISTRY_HTTP_SECRET=")] + design.certificates.uploads.parts + [.text("\n")]
        return [
            .user(User(user, id: owner)),
            .file(File(secret, SealedText(parts: line), mode: "0600")),
            .file(File(mountDropIn, SealedText(mount))),
        ]
    }

    /// Additional lines for the registry's systemd unit. The registry stops with the mount, quickly enough not to delay
    /// a remount. The unit creates the directory, because an apply must not hang when Ceph does. The package's group
    /// may only read the TLS key, because its GID differs between hosts.
    static let unit = """
        User=\(user)
        Group=docker-registry
        UMask=0077
        EnvironmentFile=\(secret)
        ExecStartPre=/usr/bin/mountpoint -q \(VolumeConfig.root)
        ExecStartPre=+/usr/bin/install -d -m 0700 -o \(owner) \(root)
        TimeoutStopSec=2

        [Unit]
        BindsTo=\(Mount.unit)
        After=\(Mount.unit) trivet-address.service

        """

    /// A drop-in for the mount unit that starts the registry again after a remount.
    private static let mount = """
        [Unit]
        Wants=\(RegistrySystem.service)

        """
}
