import Hosts
import Planning
import Testing

@testable import Agent
@testable import Systems

struct CephHostProbeTests {
    @Test func `a host reports its daemons and only the fingerprints of its keys`() async throws {
        let files = [
            "/var/lib/trivet/ceph-seed": "", "/var/lib/trivet/ceph-unfinished/u-2": "/dev/vdc",
            "/var/lib/ceph/mon/ceph-a-1/trivet-fsid": "f\n", "/var/lib/ceph/mon/ceph-old/store": "",
            "/var/lib/ceph/mon/.trivet/store": "",
            "/var/lib/ceph/osd/ceph-0/ready": "", "/var/lib/ceph/osd/ceph-0/fsid": "u-0\n",
            "/var/lib/ceph/osd/ceph-0/ceph_fsid": "f\n",
            "/var/lib/ceph/osd/ceph-0/keyring": "[osd.0]\nkey = XYZ\n", "/var/lib/ceph/osd/ceph-1/fsid": "u-1\n",
            "/etc/ceph/ceph.client.admin.keyring": "[client.admin]\n\tkey = AQA==\n\tcaps mon = \"allow *\"\n",
        ]
        let host = try await withHostTree(files) { root in
            try await CephHostProbe(root: root) { _ in ["ceph-mon@a-1.service": [.active: "active", .file: "enabled"]] }
                .read(disks: [])
        }
        #expect(host.hasSeed)
        #expect(host.unfinished == ["/dev/vdc": "u-2"])
        #expect(host.monitors == [.init(name: "a-1", fsid: "f"), .init(name: "old", fsid: nil)])
        #expect(host.osds == [.init(id: 0, uuid: "u-0", fsid: "f", device: nil)])
        #expect(host.services["ceph-mon@a-1"] == HostCeph.Service())
        #expect(host.services["ceph-osd@0"] == HostCeph.Service(isActive: false, isEnabled: false))
        #expect(host.keys == ["client.admin": Digest.sha256("AQA=="), "osd.0": Digest.sha256("XYZ")])
    }

    @Test func `a host without Ceph gives an empty report`() async throws {
        #expect(
            try await CephHostProbe(root: "/no/such/host").read(disks: ["/no/such/disk", "/etc/passwd"]) == HostCeph()
        )
    }

    @Test func `a disk's label names its OSD only once that is ready`() {
        let shown = #"{"/dev/vd_b":{"size":1,"ceph_fsid":"f","ready":"ready","whoami":"3"}}"#
        #expect(CephHostProbe.label("u", shown: shown) == .init(uuid: "u", osd: 3, fsid: "f"))
        #expect(CephHostProbe.label("u", shown: shown.replacing("ready", with: "other")) == .init(uuid: "u"))
    }
}
