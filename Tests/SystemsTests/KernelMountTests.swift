import Estate
import Planning
import Systems
import Testing

@Suite struct KernelMountTests {
    private func design(hasKernelClient: Bool, allowsTracing: Bool = true) -> Design {
        var estate = Fixtures.estate(hosts: 3)
        estate.storage.engine = .ceph
        var design = Fixtures.design(estate)
        design.facts["a"]?.kernelHasCeph = hasKernelClient
        design.facts["a"]?.kernelAllowsTracing = allowsTracing
        return design
    }

    private func unit() throws -> [String] {
        let design = design(hasKernelClient: true)
        let texts = VolumesSystem.resources(for: design.estate.hosts[0], in: design).compactMap { resource in
            if case .mount(let mount) = resource { mount.text } else { nil }
        }
        return try #require(texts.first).split(separator: "\n").map(String.init)
    }

    private func setting(_ name: String, hasKernelClient: Bool) -> Int? {
        let settings = StorageSystem.ceph(of: design(hasKernelClient: hasKernelClient)).settings
        return settings.first { $0.name == name }.flatMap { Int($0.value) }
    }

    @Test func `stopping the mount flushes for a limited time and then aborts the client`() throws {
        let stops = try unit().filter { $0.hasPrefix("ExecStop=") }
        try #require(stops.count == 4)
        #expect(stops[2].contains("timeout"))
        #expect(stops[2].contains("sync --file-system /srv/trivet"))
        #expect(stops[3].contains("umount --force --lazy"))
    }

    @Test func `a shutdown ends the mount's users before the flush, and any other stop spares them`() throws {
        let stops = try unit().filter { $0.hasPrefix("ExecStop=") }
        try #require(stops.count == 4)
        for (stop, signal) in zip(stops, ["TERM", "KILL"]) {
            #expect(stop.contains("timeout 10 /bin/sh -c 'systemctl is-system-running | grep -qx stopping && fuser "))
            #expect(stop.contains("--ismountpoint --mount /srv/trivet --kill -\(signal) "))
        }
    }

    @Test func `each mount is a new client that soon notices a silent OSD and never recovers from a blocklisting`()
        throws
    {
        let start = try #require(try unit().first { $0.hasPrefix("ExecStart=") })
        #expect(start.contains(",noshare"))
        #expect(start.contains(",osdkeepalive=1"))
        #expect(!start.contains("recover_session"))
    }

    @Test func `the fsync guard runs before the kernel's client mounts, in an apply and at boot`() throws {
        let design = design(hasKernelClient: true)
        let resources = VolumesSystem.resources(for: design.estate.hosts[0], in: design)
        let names = resources.map(\.id.name)
        let order = ["fsync-guard", "/etc/trivet/fsync-guard.bt", "trivet-fsync-guard.service", "/srv/trivet"]
        #expect(names.filter(order.contains) == order)
        let units = resources.compactMap { resource -> String? in
            guard case .file(let file) = resource, file.path.hasSuffix("/trivet-fsync-guard.service") else {
                return nil
            }
            return file.content.shown
        }
        let unit = try #require(units.first)
        #expect(unit.contains("\nBefore=trivet-mount.service\n"))
        #expect(unit.contains("\nType=notify\n"))
    }

    @Test func `a kernel that the fsync guard cannot trace gets ceph-fuse, which caches no writes`() {
        let design = design(hasKernelClient: true, allowsTracing: false)
        let resources = VolumesSystem.resources(for: design.estate.hosts[0], in: design)
        let mounts = resources.compactMap { resource in
            if case .mount(let mount) = resource { mount } else { nil }
        }
        #expect(mounts.map(\.type) == ["fuse.ceph-fuse"])
        #expect(mounts.allSatisfy { $0.text.contains(" --client_oc_max_dirty=0 ") })
        #expect(!resources.contains { $0.id.name.contains("fsync") })
    }

    @Test func `a metadata server waits longer for a kernel client than that stays with a lost monitor`() {
        #expect(setting("mds_reconnect_timeout", hasKernelClient: true) == 45)
        #expect(setting("mds_reconnect_timeout", hasKernelClient: false) == 6)
    }

    @Test func `Ceph allows a volume's 90 scheduled snapshots beside ten of updates and a backup's`() {
        #expect(setting("mds_max_snaps_per_dir", hasKernelClient: true) ?? 100 > 90 + 10 + 1)
    }
}
