import Hosts
import Planning
import Testing

extension EndToEnd.Growing {
    private static let file = "/srv/trivet/kept"

    @Test func `a fourth host's disk is added, drained, added again and removed with its host`()
        async throws
    {
        let lab = try await Labs.up(Labs.four, "--hosts", "4")
        let (first, last) = (lab.names[0], lab.names[3])
        try await lab.trivet("init").expect(0)
        try Self.write(lab, hosts: 3)
        try await lab.trivet("apply", "--yes", timeout: 500).expect(0)
        try await lab.output(on: first, "dd if=/dev/urandom of=\(Self.file) bs=4M count=15 iflag=fullblock conv=fsync")
        let sum = try await lab.on(first, "sha256sum \(Self.file)").expect(0).output

        try Self.write(lab, hosts: 4)
        try await lab.trivet("apply", "--yes", timeout: 500).expect(0).says("\(last) joins as worker", "create an OSD")
        try await Self.becomes(lab, disks: 4)

        try Self.write(lab, hosts: 4, withDisks: 3)
        try await lab.trivet("plan").expect(0).says("empty osd.3 of \(last) and remove it", "to other disks: about")
        try await lab.trivet("apply", "--yes", timeout: 500).expect(0)
        try await Self.becomes(lab, disks: 3)

        try Self.write(lab, hosts: 4)
        try await lab.trivet("apply", "--yes").expect(1).says("osd.3, which is no longer part of the cluster")
        let size = "\(8 << 30)"
        try await lab.trivet("host", "wipe", last, "/dev/vdb", "--serial", size).expect(0)
        try await lab.trivet("apply", "--yes", timeout: 500).expect(0).says("create an OSD on the whole disk")
        try await Self.becomes(lab, disks: 4)

        try Self.write(lab, hosts: 3)
        try await lab.trivet("apply", "--yes").expect(1).says(
            "\(last) has left the estate, and Ceph's data is still on it: osd.3"
        )
        try await lab.lab("kill", last)
        // Ceph's figures lag by seconds. They still look well when the disk goes down, and then the groups pause.
        try await eventually("the files serve without it", within: .seconds(120), every: .seconds(1)) {
            let said = try await lab.trivet("storage").words
            return said.contains("shared storage is available") && said.contains("replicas are missing")
        }
        try await eventually("its removal is planned", within: .seconds(120), every: .seconds(2)) {
            try await lab.trivet("plan").words.contains("remove osd.3 of \(last)")
        } orSaying: {
            (try? await lab.trivet("plan").words) ?? ""
        }
        try await lab.trivet("apply", "--yes", timeout: 500).expect(0).says("remove the host \(last)")
        try await Self.becomes(lab, disks: 3)
        try await lab.on(first, "ceph osd tree; ceph auth ls; docker node inspect $(docker node ls -q)").expect(0)
            .doesNotSay(last, "osd.3")
        try await lab.on(lab.names[1], "sha256sum \(Self.file)").expect(0).says(String(sum.prefix(64)))
        try await Labs.down(Labs.four)
    }

    /// The estate file is edited by hand, and names disks and a provider's network.
    @Test func `an estate grows from one server to three, and keeps its databases and volumes`() async throws {
        let lab = try await Labs.up(Labs.four, "--hosts", "3")
        let first = lab.names[0]
        let (one, three) = (try lab.host(first), try lab.read("trivet.yaml"))
        let rest = """
            database: { databases: { notes: { password: !secret notes } } }
            stacks: { notes: { compose: notes.yaml } }

            """
        try lab.write(
            "notes.yaml",
            """
            services: { web: { image: busybox, deploy: { replicas: 0 }, volumes: ["files:/srv"] } }
            volumes: { files: {} }

            """
        )
        try lab.write(
            "trivet.yaml",
            "estate: \(lab.name)\nhosts: { \(first): { ssh: root@\(one.outside) } }\nnetwork: { admin: [\(lab.internet)] }\n\(rest)"
        )
        try await lab.trivet("init").expect(0)
        try await lab.trivet("secret", "set", "notes", input: "of-the-tests").expect(0)
        try await lab.trivet("apply", "--yes", timeout: 500).expect(0)
        try await lab.on(first, "mkdir /root/files && echo 'a page' > /root/files/page").expect(0)
        try await lab.trivet("volume", "copy", "notes_files", "--from", "\(first):/root/files").expect(0)
        try await lab.on(first, "mariadb notes -e 'CREATE TABLE kept (n INT); INSERT INTO kept VALUES (42)'").expect(0)

        let disks = three.replacing(" }\n", with: ", disks: [/dev/vdb] }\n")
        try lab.write("trivet.yaml", "\(disks)\n\(rest)")
        try await lab.trivet("deploy", "notes", "--yes").expect(1).says("cannot be applied in parts")
        try await lab.trivet("apply", "--yes", timeout: 900).expect(0).says("switch the volumes to Ceph")
        try await lab.trivet("plan", "--exit-code").expect(0)
        try await lab.on(lab.names[2], "cat /srv/trivet/volumes/notes_files/*; mariadb notes -e 'SELECT n FROM kept'")
            .expect(0).says("a page", "42")
        try await Labs.down(Labs.four)
    }

    @Test func `WordPress grows to three rented servers through kills and a power cut, and loses no write`()
        async throws
    {
        try await Self.drill("--faults")
    }

    @Test(.needsReleasedPrograms)
    func `WordPress grows from a single server of 323c537a, and loses no write`() async throws {
        try await Self.drill("--released", "\(UnderTest.released ?? "")/trivet-323c537a.deb")
    }

    private static func drill(_ options: String...) async throws {
        let environment = ["TRIVET_BINARY": UnderTest.binary]
        let script = Command(
            "\(UnderTest.project)/Tests/Drills/growing",
            options,
            environment: environment,
            timeout: 2400
        )
        let result = try await Shell.run(script)
        for line in result.lines { print("drill: \(line)") }
        result.expect(0).says("0 writes lost", "survived the loss of its first host", "as it was before the growth")
    }

    private static func write(_ lab: TestLab, hosts: Int, withDisks: Int? = nil) throws {
        let lines = lab.hosts.prefix(hosts).enumerated().map { index, host in
            let disks = index < withDisks ?? hosts ? ", disks: [/dev/vdb]" : ""
            return "  \(host.host): { ssh: \(host.login), address: \(host.private)\(disks) }"
        }
        let range = try lab.host(lab.names[0]).private.split(separator: ".").dropLast().joined(separator: ".")
        let admin = try lab.host(lab.names[0]).outside.split(separator: ".").dropLast().joined(separator: ".")
        let text =
            ["estate: growing", "hosts:"] + lines
            + ["network: { private: \(range).0/24, admin: [\(admin).0/24] }", "registry: off"]
        try lab.write("trivet.yaml", text.joined(separator: "\n") + "\n")
    }

    private static func becomes(_ lab: TestLab, disks: Int) async throws {
        try await eventually("all copies are there on \(disks) disks", within: .seconds(240), every: .seconds(1)) {
            let said = try await lab.trivet("storage", timeout: 30)
            let rows = said.output.split(separator: "\n").filter { $0.contains(" osd.") && $0.contains(" up ") }
            return said.succeeded && rows.count == disks && said.output.contains("shared storage is fully replicated")
        } orSaying: {
            (try? await lab.trivet("storage").words) ?? ""
        }
    }
}
