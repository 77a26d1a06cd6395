import Planning
import Testing

extension RealKernel {
    @Test func `a host with the kernel's WireGuard and a file for Ceph returns from a power cut with its data`()
        async throws
    {
        try await Labs.down(Labs.three)
        let lab = try await Labs.up("test-plain-vm", "--hosts", "3", "--rented", "--vm", "kestrel")
        for host in lab.hosts {
            try lab.edit("trivet.yaml", "\(host.private) }", "\(host.private), disks: [{ file: 5G }] }")
        }
        try lab.append("monitoring: off\nregistry: off\n")
        try await lab.succeed("init")
        try await Self.step("first apply") { try await lab.succeed("apply", "--yes") }
        try await lab.settles()
        #expect(try await lab.output(on: "kestrel", "ip -details link show trivet0").contains("wireguard"))
        try await lab.output(on: "kestrel", "seq 2000000 | dd of=/srv/trivet/numbers bs=1M iflag=fullblock conv=fsync")
        let sum = try await lab.output(on: "kestrel", "seq 2000000 | cksum")

        // Another file takes all free space, and the OSD must still store what arrives.
        try await lab.on("kestrel", "fallocate -l $(df --output=avail -B1 / | tail -1) /var/tmp/filler").expect(0)
        try await lab.output(on: "merlin", "seq 2000000 | dd of=/srv/trivet/more bs=1M iflag=fullblock conv=fsync")
        #expect(try await lab.output(on: "kestrel", "systemctl is-active 'ceph-osd@*'") == "active")
        try await lab.output(on: "kestrel", "rm /var/tmp/filler && sync -f /var/tmp")

        try await lab.lab("kill", "kestrel")
        try await Self.step("return") {
            try await lab.succeed("lab", "start", "--name", lab.name, "kestrel")
            try await lab.settles()
        }
        for name in ["numbers", "more"] {
            #expect(try await lab.output(on: "kestrel", "cksum < /srv/trivet/\(name)") == sum)
        }
        let check = """
            set -e; place=$(echo /var/lib/ceph/osd/ceph-*); systemctl stop "ceph-osd@${place##*-}"
            ceph-bluestore-tool fsck --deep yes --path "$place"
            """
        #expect(try await lab.output(on: "kestrel", check).contains("fsck success"))
    }

    @Test func `a host keeps Ceph's data on a logical volume, also after a power cut`() async throws {
        try await Labs.down(Labs.three)
        let lab = try await Labs.up("test-lvm", "--hosts", "3", "--vm", "kestrel")
        let create =
            "apt-get -qy install --no-install-recommends lvm2 && vgcreate -q spare /dev/vdb && lvcreate -qy -L 6G -n ceph spare"
        try await lab.output(on: "kestrel", create + " && sync")
        for host in lab.hosts {
            let disk = host.host == "kestrel" ? "/dev/spare/ceph" : "/dev/vdb"
            try lab.edit("trivet.yaml", "\(host.private) }", "\(host.private), disks: [\(disk)] }")
        }
        try await lab.succeed("init")
        try await lab.succeed("apply", "--yes", "--only", "base,storage").says("create an OSD")
        let osd = try await lab.output(on: "kestrel", "sync; cat /var/lib/ceph/osd/ceph-*/whoami")
        try await lab.lab("kill", "kestrel")
        try await lab.output(on: "merlin", "ceph osd down \(osd)")
        try await lab.succeed("lab", "start", "--name", lab.name, "kestrel")
        try await eventually("its OSD returns", within: Self.timeout, every: .seconds(5)) {
            try await lab.on("merlin", "ceph osd dump | grep '^osd.\(osd) up'").succeeded
        }
        #expect(try await lab.output(on: "kestrel", "readlink /var/lib/ceph/osd/ceph-*/block") == "/dev/spare/ceph")
        try await lab.succeed("plan", "--exit-code", "--only", "storage")
    }
}
