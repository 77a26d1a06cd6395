import FoundationEssentials
import Hosts
import Planning
import TestSupport
import Testing

extension EndToEnd.Servers {
    @Test func `apply orders a server and sets it up, and a second apply orders nothing`() async throws {
        let cloud = try await CloudLab.up(hosts: ["kestrel"], isPlain: false)
        try await cloud.trivet("apply", "--yes").says("provision a cx43 in fsn1", "Done.")
        try await cloud.lab.on("kestrel", "docker node ls").expect(0).says("Leader")
        try await cloud.trivet("server", "list", "--format", "json").says("kestrel", "cx43")
        try await cloud.control(#"{"writes":[]}"#)
        try await cloud.trivet("apply", "--yes").says("Nothing to do")
        try await cloud.control("{}").says(#""writes": []"#)
        try await Labs.down(cloud.lab.name)
    }

    @Test func `a token and one file become three serving hosts, and a killed server is replaced by one command`()
        async throws
    {
        let cloud = try await CloudLab.up(hosts: ["kestrel", "merlin", "osprey"], isPlain: true)
        let lab = cloud.lab
        try await cloud.trivet("server", "image", "--yes")
        let identity =
            "cd \(lab.directory)/../image-* && test -x usr/bin/caddy && find etc/machine-id etc/ssh root -type f -size +0 \\( -name '*-id' -o -name '*key*' \\)"
        #expect(try await Shell.check(Command("sh", ["-c", identity])).lines == [])
        try await cloud.trivet("plan").says("provision a cx43 in fsn1", "from the prepared image", "39.30 EUR")
        try await cloud.trivet("apply", status: 4).says("nothing was provisioned")
        try await cloud.trivet("apply", "--yes")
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
        try await cloud.control(#"{"writes":[],"sold_out":["cx43"]}"#)
        try await cloud.trivet("apply", "--yes")
        try await cloud.control("{}").says(#""writes": []"#)
        try await cloud.trivet("server", "delete", "merlin", "--confirm", "merlin", status: 1).says("still needs")

        try await Self.replaceMerlin(in: cloud)
        if !UnderTest.keepsLabs { try await Labs.down(lab.name) }
    }

    private static func replaceMerlin(in cloud: CloudLab) async throws {
        let lab = cloud.lab
        try await lab.lab("kill", "merlin")
        try await cloud.trivet("status", status: 1).says("cx43 is sold out in fsn1", "`type: cx53`")
        try lab.edit("trivet.yaml", "merlin: { server: hetzner", "merlin: { server: { hetzner: { type: cx53 } }")
        try await eventually("the estate misses merlin, and asks", within: .seconds(90), every: .seconds(1)) {
            try await lab.run(["host", "replace", "merlin", "--new"], environment: cloud.environment, timeout: 60)
                .status == 4
        }
        try await cloud.trivet("host", "replace", "merlin", "--new", "--yes").says("merlin is replaced")
        try await eventually("any host can fail", within: .seconds(240), every: .seconds(3)) {
            try await lab.trivet("status").words.contains("the estate can survive the loss of any one host")
        }
        #expect(try await lab.ask("app.example", edge: "merlin").code == 200)
        let words = try await cloud.trivet("server", "list").output.split(whereSeparator: \.isWhitespace).map(
            String.init
        )
        let dead = try #require(words.first { $0.hasPrefix("merlin.cloud-") })
        try await cloud.trivet("server", "delete", dead, "--confirm", dead)
        try await cloud.trivet("plan", "--exit-code")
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
        let options = ["--vlan", "4000", "--mtu", "1400", "--disk", "/dev/vdb", "--debian", "13"]
        let fingerprint = try await lab.fingerprint(of: "kestrel")
        try await lab.run(["host", "install", "kestrel", "--fingerprint", fingerprint, "--yes"] + options).expect(0)
            .says(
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
