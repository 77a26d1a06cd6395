import Escaping
package import Estate
package import Planning

/// Provides the volumes' file system at the same path on every host, and the Docker volume driver for it.
package enum VolumesSystem: System {
    package static let name = SystemName("volumes")

    /// Makes the CephFS mount depend on the storage system, because it needs a running Ceph cluster.
    package static func need(of resource: Resource) -> SystemName? {
        resource.id.kind == Mount.kind ? StorageSystem.name : nil
    }

    package static func isAppliedByDeploy(_ resource: Resource) -> Bool { resource.id == VolumeDriver.configFile }

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        mount(on: host, in: design) + VolumeDriver.resources(for: host, in: design)
    }

    /// Refuses a CephFS client that the host cannot run, before its working mount is stopped.
    package static func obstacle(to step: Plan.Step, on host: Host, in design: Design) -> Failure? {
        guard let facts = design.facts[host.name] else { return nil }
        guard facts.canInstallCephFuse else {
            return obstacleWithoutFuse(to: step, design.estate.storage, facts)?.on(host.name)
        }
        guard design.estate.storage.client == .kernel else { return nil }
        if step.resource.kind == Mount.kind, !facts.kernelHasCeph {
            return Failure(
                .refused,
                "`storage.client` is `kernel`, but the host's kernel has no CephFS client",
                host: host.name,
                next: "remove `client` under `storage:` in the estate file, or boot Debian's standard kernel"
            )
        }
        let startsGuard = step.resource == FsyncGuard.unitID
        guard startsGuard, facts.kernelHasCeph, !facts.kernelAllowsTracing else { return nil }
        return Failure(
            .refused,
            "the host's kernel cannot run the fsync guard",
            host: host.name,
            next: FsyncGuard.alternatives
        )
    }

    /// Refuses an ARM host that cannot use the kernel's client, because it has no other.
    private static func obstacleWithoutFuse(to step: Plan.Step, _ storage: StorageSpec, _ facts: Facts) -> Failure? {
        if step.resource.kind == Mount.kind, storage.client == .fuse {
            return Failure(
                .refused,
                "`storage.client` is `fuse`, but Debian has no ceph-fuse for arm64",
                next: "remove `client` under `storage:` in the estate file"
            )
        }
        if step.resource.kind == Mount.kind, !facts.kernelHasCeph {
            return Failure(
                .refused,
                "the host's kernel has no CephFS client, and Debian has no ceph-fuse for arm64",
                next: "boot Debian's standard kernel, from the package linux-image-arm64"
            )
        }
        guard step.resource == FsyncGuard.unitID, facts.kernelHasCeph, !facts.kernelAllowsTracing else { return nil }
        return Failure(
            .refused,
            "the host's kernel cannot run the fsync guard, and Debian has no ceph-fuse for arm64",
            next: "use Debian 13's standard kernel, or set `fsync_guard: off` under `storage:`, which risks lost writes"
        )
    }

    private static func mount(on host: Host, in design: Design) -> [Resource] {
        guard design.estate.storage.engine == .ceph else {
            var root = Directory(VolumeConfig.root)
            if design.estate.hosts.count > 1 {
                root.remark = "volumes stay on their host: they do not follow a service"
            }
            return [.directory(root)] + (design.runsCeph ? staging(on: host, in: design) : [])
        }
        let client = client(at: VolumeConfig.root, on: host, in: design)
        let text = unit(client, factor: design.estate.timeoutFactor)
        return tools(on: host, in: design) + [.mount(Mount(VolumeConfig.root, type: client.type, text: text))]
    }

    /// The second mount point, at which a growing estate fills CephFS. Only the copy starts its unit.
    package static let stagingPath = "/run/trivet-growth/ceph"
    package static let stagingUnit = "trivet-growth-mount.service"

    private static func staging(on host: Host, in design: Design) -> [Resource] {
        let text = """
            [Unit]
            Description=CephFS while the local volumes are copied to it
            After=network-online.target ceph-mon.target ceph-osd.target ceph-mds.target

            [Service]
            \(client(at: stagingPath, on: host, in: design).service)
            TimeoutStartSec=\(60 * design.estate.timeoutFactor)

            """
        return tools(on: host, in: design) + [.file(File("/etc/systemd/system/\(stagingUnit)", SealedText(text)))]
    }

    private static func usesKernel(_ host: Host, in design: Design) -> Bool {
        design.facts[host.name].map(design.estate.storage.usesKernelClient) ?? false
    }

    private static func client(at root: String, on host: Host, in design: Design) -> Client {
        guard usesKernel(host, in: design) else { return fuse(on: design.facts[host.name]?.release, at: root) }
        return kernel(design.estate.hosts.prefix(StorageSystem.monitors(of: design.estate)).map(\.address), at: root)
    }

    private static func tools(on host: Host, in design: Design) -> [Resource] {
        // e2fsprogs provides chattr, which makes the mount point refuse writes while nothing is mounted.
        guard usesKernel(host, in: design) else { return [.packages(Packages("mount", ["e2fsprogs"]))] }
        let isGuarded: Bool = design.estate.storage.hasFsyncGuard
        let guarding: [Resource] = isGuarded ? FsyncGuard.resources(factor: design.estate.timeoutFactor) : []
        // psmisc provides fuser, which finds the processes that use the mount.
        return guarding + [.packages(Packages("mount", ["e2fsprogs", "psmisc"]))]
    }

    /// One of the two CephFS clients, and the lines of the mount's unit that differ between them.
    private struct Client {
        var type: String
        var service: String
    }

    /// Returns the mount's systemd unit. Docker waits for it until the start timeout and then starts anyway. Only
    /// containers with volumes are refused in that case.
    private static func unit(_ client: Client, factor: Int) -> String {
        """
        [Unit]
        Description=The estate's files at \(VolumeConfig.root)
        After=network-online.target chrony.service ceph-mon.target ceph-osd.target ceph-mds.target
        Wants=network-online.target
        Before=docker.service
        StartLimitIntervalSec=0

        [Service]
        \(client.service)
        RestartSec=2
        TimeoutStartSec=\(60 * factor)

        [Install]
        WantedBy=multi-user.target

        """
    }

    /// Configures `ceph-fuse`, whose parent process exits once the file system is mounted. It is protected from the OOM
    /// killer, because containers lose their volumes without it.
    ///
    /// Its default of ten threads can deadlock: ten calls that wait for a file lock block the call that would release
    /// it. The version in Debian 12 has no such limit and does not support the option.
    private static func fuse(on release: String?, at root: String) -> Client {
        let threads = release == "bookworm" ? "" : "-o max_threads=1024 "
        // Disable write caching: a blocklisted client drops its cache, and a later fsync would still succeed.
        let options = "--client_fs \(CephNames.fileSystem) --client_oc_max_dirty=0 \(threads)"
        let service = """
            # What a client that died has left.
            ExecStartPre=-/usr/bin/umount --lazy --quiet \(root)
            Type=forking
            ExecStart=/usr/bin/ceph-fuse --id trivet \(options)\(root)
            Restart=always
            OOMScoreAdjust=-900
            LimitNOFILE=1048576
            ExecStopPost=-/usr/bin/umount --lazy --quiet \(root)
            TimeoutStopSec=30
            """
        return Client(type: "fuse.ceph-fuse", service: service)
    }

    /// Unmounts the kernel's client and fails its pending requests. A lazy unmount alone only hides the mount: its
    /// client lives on, and a process that waits for it cannot be killed. The other options keep `umount` from reading
    /// the mount, which may hang.
    package static let abortKernelMount = abortCommand + [VolumeConfig.root]
    private static let abortCommand = [
        "/usr/bin/umount", "--force", "--lazy", "--no-canonicalize", "--internal-only", "--quiet",
    ]

    /// Configures the kernel client. Stopping the unit flushes for up to a minute and then aborts the client, so that
    /// no writer outlives the network during a shutdown.
    private static func kernel(_ monitors: [String], at root: String) -> Client {
        let source = monitors.map { "\($0):3300" }.joined(separator: ",")
        // Omit `recover_session`: a blocklisted client must not reconnect while an old container may still write.
        let options = [
            "name=trivet", "fs=\(CephNames.fileSystem)", "ms_mode=prefer-crc", "mount_timeout=30", "noatime",
            "nodev", "nosuid",
            // The kernel asks for a new map after an OSD has been silent for this many seconds. The default is 5.
            "osdkeepalive=1",
            // Each mount gets a new client, even while a process still uses an earlier one.
            "noshare",
        ]
        let flush =
            "grep -q \" \(root) \" /proc/self/mountinfo && sync --file-system \(root) & wait"
        let abort = (abortCommand + [root]).joined(separator: " ")
        let service = """
            Type=oneshot
            RemainAfterExit=yes
            ExecStartPre=-\(abort)
            ExecStart=/usr/bin/mount -t ceph \(source):/ \(root) -o \(options.joined(separator: ","))
            Restart=on-failure
            ExecStop=-\(endUsersAtShutdown(of: root, with: "TERM"))
            ExecStop=-\(endUsersAtShutdown(of: root, with: "KILL"))
            # A sync that waits for Ceph ignores signals, so the timeout ends only the shell that waits for it.
            ExecStop=-/usr/bin/timeout --foreground 60 /bin/sh -c \(Quote.shell(flush))
            ExecStop=-\(abort)
            TimeoutStopSec=90
            """
        return Client(type: "ceph", service: service)
    }

    /// Returns a command that signals the processes that still use the mount, and waits up to 10 s for them to end. A
    /// process that writes while the client is aborted can crash the kernel when it exits (seen with Linux 6.12).
    ///
    /// The command acts only during a shutdown, which is about to end these processes anyway. At other times, they may
    /// include the operator's shell.
    private static func endUsersAtShutdown(of root: String, with signal: String) -> String {
        let isShuttingDown = "systemctl is-system-running | grep -qx stopping"
        // Without `--ismountpoint`, fuser would select the users of the root file system when nothing is mounted.
        let users = "fuser --silent --ismountpoint --mount \(root)"
        let script = "\(isShuttingDown) && \(users) --kill -\(signal) && while \(users); do sleep 1; done"
        return "/usr/bin/timeout 10 /bin/sh -c \(Quote.shell(script))"
    }
}
