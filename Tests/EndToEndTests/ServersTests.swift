import FoundationEssentials
import Hosts
import Planning
import TestSupport
import Testing

extension EndToEnd.Servers {
    @Test func `a token and one file become three serving hosts, and a killed server is replaced by one command`()
        async throws
    {
        // The first address is the gateway's, so the host there only makes the image.
        let hosts = ["image", "kestrel", "merlin", "osprey"]
        let source = "/tmp/trivet-cloud-\(UUID().uuidString)"
        try HostFile.makeDirectory(source)
        try HostFile.write(
            "\(source)/trivet.yaml",
            Array("estate: cloud\nhosts: { \(hosts.map { "\($0): \($0)" }.joined(separator: ", ")) }\n".utf8)
        )
        let lab = try await Labs.up("test-cloud", "--estate", source, "--plain", "--mtu", "1450")
        let cloud = try StandIn("hetzner", [UnderTest.binary, lab.name])
        let account = ["HCLOUD_ENDPOINT": "http://\(cloud.server)/v1"]
        @discardableResult
        func trivet(_ words: String..., status: Int32 = 0) async throws -> CommandResult {
            let start = ContinuousClock.now
            let result = try await Shell.run(
                lab.command(words, environment: account, timeout: 900)
            )
            print("trivet \(words.joined(separator: " ")): \(Int((.now - start) / .seconds(1))) s")
            try #require(result.status == status, "\(result.words.suffix(3000))")
            return result
        }
        @discardableResult
        func control(_ body: String) async throws -> CommandResult {
            try await Shell.check(Command("curl", ["-sSf", "-d", body, "http://\(cloud.server)/control"]))
        }
        try HostFile.remove("\(lab.directory)/known_hosts")
        try lab.write(
            "trivet.yaml",
            """
            estate: cloud
            cloud: { hetzner: { token: !secret hetzner, location: fsn1, type: cx43 } }
            network: { private: 10.\(100 + lab.number).0.0/24, admin: [\(lab.internet)] }
            hosts:
            \(lab.hosts.dropFirst().map { "  \($0.host): { server: hetzner, address: \($0.private), disks: [10G] }\n" }.joined())
            """
        )
        try await trivet("init")
        try await lab.trivet("secret", "set", "hetzner", input: "write\n").expect(0)
        try await trivet("server", "image", "--yes")
        let identity =
            "cd \(lab.directory)/../image-* && test -x usr/bin/caddy && find etc/machine-id etc/ssh root -type f -size +0 \\( -name '*-id' -o -name '*key*' \\)"
        #expect(try await Shell.check(Command("sh", ["-c", identity])).lines == [])
        try await trivet("plan").says("order a cx43 in fsn1", "from the prepared image", "39.30 EUR")
        try await trivet("apply", status: 4).says("nothing was ordered")
        try await trivet("apply", "--yes")
        let push = Command(
            "\(UnderTest.project)/examples/weather/images/push",
            [lab.directory],
            environment: TestLab.surroundings(lab.name),
            timeout: 600
        )
        try await Shell.check(push)
        try lab.write("app.yaml", "services: { app: { image: '\(TestLab.images)/weather/almanac:1' } }\n")
        try lab.write(
            "trivet.yaml",
            try lab.read("trivet.yaml") + "stacks: { app: { compose: app.yaml, routes: { app.example: 'app:80' } } }\n"
        )
        try await control(#"{"writes":[],"sold_out":["cx43"]}"#)
        try await trivet("apply", "--yes")
        try await control("{}").says(#""writes": []"#)
        try await trivet("server", "delete", "merlin", "--confirm", "merlin", status: 1).says("still needs")

        try await lab.lab("kill", "merlin")
        try await trivet("status", status: 1).says("cx43 is sold out in fsn1", "`type: cx53`")
        try lab.edit("trivet.yaml", "merlin: { server: hetzner", "merlin: { server: { hetzner: { type: cx53 } }")
        try await eventually("the estate misses merlin, and asks", within: .seconds(90), every: .seconds(1)) {
            try await Shell.run(lab.command(["host", "replace", "merlin", "--new"], environment: account, timeout: 60))
                .status == 4
        }
        try await trivet("host", "replace", "merlin", "--new", "--yes").says("merlin is replaced")
        try await eventually("any host can fail", within: .seconds(240), every: .seconds(3)) {
            try await lab.trivet("status").words.contains("any one host can fail")
        }
        #expect(try await lab.ask("app.example", edge: "merlin").code == 200)
        let words = try await trivet("server", "list").output.split(whereSeparator: \.isWhitespace).map(String.init)
        let dead = try #require(words.first { $0.hasPrefix("merlin.cloud-") })
        try await trivet("server", "delete", dead, "--confirm", dead)
        try await trivet("plan", "--exit-code")
        if !UnderTest.keepsLabs { try await Labs.down(lab.name) }
    }

    @Test func `a rescue system with old arrays gets Debian on one disk, and the other stays as it is`() async throws {
        let lab = try await Labs.up("test-rescue", "--hosts", "1", "--plain")
        let file = "\(lab.directory)/../second"
        let second = try await Shell.check(
            Command(
                "sh",
                ["-ec", "truncate -s 1G $0; d=$(losetup -f --show $0); echo $d; stat -c '0x%t 0x%T' $d", file]
            )
        ).lines
        let rescue = #"""
            set -e
            cat > /usr/local/bin/installimage; chmod +x /usr/local/bin/installimage
            mkdir /root/images; touch /root/images/Debian-1300-trixie-$(dpkg --print-architecture)-base.tar.gz
            mknod /dev/sda b \#(second[1])
            for disk in /dev/sda /dev/vdb; do
                printf '\374\116\053\251\001' | dd of=$disk bs=1 seek=4096; printf '\010' | dd of=$disk bs=1 seek=4240 conv=fsync
            done
            """#
        try await lab.on(
            "kestrel",
            rescue,
            input: HostFile.text("\(UnderTest.project)/Tests/Doubles/hetzner/installimage")
        ).expect(0)
        try lab.edit("trivet.yaml", "{ ssh:", "{ disks: [/dev/sda], ssh:")
        try await lab.trivet("host", "install", "kestrel", "--disk", "/dev/sda", "--yes").expect(1).says(
            "no whole disk is left"
        )
        try await lab.trivet("host", "install", "kestrel").expect(4).says("- /dev/vdb", "has linux_raid_member")
        try await lab.trivet("host", "install", "kestrel", "--vlan", "4000", "--yes").expect(0).says(
            "trivet host wipe kestrel /dev/sda"
        )
        try await lab.trivet("host", "install", "kestrel", "--yes").expect(0).says("already")
        // The script holds the private host keys.
        try await lab.on("kestrel", "test ! -e /post-install").expect(0)
        try await lab.on("kestrel", "wipefs /dev/vdb; cat /usr/local/sbin/trivet-vlan").says(
            "installed",
            "vlan4000 mtu 1400"
        ).doesNotSay("raid")
        try await Shell.check(Command("sh", ["-c", "wipefs $0; losetup -d $0", second[0]])).says("linux_raid_member")
        try await Labs.down(lab.name)
    }
}
