import Planning
import Testing

/// The core of the storage on Debian 12, whose Ceph is two releases older.
extension EndToEnd.OlderDebian {
    @Test func `on Debian 12 Ceph forms from bare disks, and a volume follows its service when the host dies`()
        async throws
    {
        let lab = try await Labs.up(Labs.older, "--hosts", "3", "--release", "bookworm", "--mtu", "1400")
        try await lab.trivet("init").expect(0)
        for host in lab.names {
            let address = try lab.host(host).private
            try lab.edit("trivet.yaml", "address: \(address) }", "address: \(address), disks: [/dev/vdb] }")
        }
        try await lab.trivet("apply", "--yes", "--skip", "stacks", timeout: 500).expect(0).says("create a Ceph cluster")
        try await lab.addHello()
        try await lab.onAll("docker pull --quiet registry.internal:5000/hello:1")
        try await lab.trivet("apply", "--yes").expect(0).says("stack hello: deploy")
        try await lab.becomesWell(within: .seconds(120))
        try await lab.trivet("storage").expect(0).says("shared storage is fully replicated")

        let host = try #require(try await lab.places(of: "hello_web").first)
        try await lab.on(host, "echo kept > /srv/trivet/volumes/hello_files/note && sync -f /srv/trivet").expect(0)
        let others = lab.names.filter { $0 != host }
        try await expectLargeResponse(from: host, on: others[0], in: lab)
        try await lab.lab("kill", host)
        try await eventually("another host serves what was written", within: .seconds(150)) {
            for edge in others {
                let page = try await lab.ask("hello.example", path: "/files/note", edge: edge)
                guard page.body.contains("kept") else { return false }
            }
            return try await lab.places(of: "hello_web").filter { $0 != host }.count == 1
        } orSaying: {
            (try? await lab.trivet("status").words) ?? ""
        }
        try await lab.lab("start", host)
        try await lab.becomesWell(within: .seconds(180))
        try await lab.trivet("plan", "--exit-code").expect(0)
        try await Labs.down(Labs.older)
    }

    /// The private network drops fragments, so a response over the overlay arrives only if that has the right MTU.
    private func expectLargeResponse(from server: String, on client: String, in lab: TestLab) async throws {
        try await lab.on(server, "head -c 1000000 /dev/zero > /srv/trivet/volumes/hello_files/large").expect(0)
        let format = "{{.NetworkSettings.Networks.hello_default.IPAddress}}"
        let address = try await lab.output(on: server, "docker inspect -f '\(format)' $(docker ps -qf name=hello_web)")
        // The anchor is a container in the stack's network on every host.
        let inside = "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' $(docker ps -qf name=trivet-anchor))"
        try await eventually("a large response crosses the overlay", within: .seconds(90), every: .seconds(2)) {
            try await lab.on(client, "\(inside) curl -s -m 5 http://\(address)/files/large | wc -c").lines == [
                "1000000"
            ]
        }
    }
}
