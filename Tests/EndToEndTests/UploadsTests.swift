import Hosts
import Planning
import Testing

extension EndToEnd.FromOutside {
    @Test func `a file arrives by SFTP on a private port before and after its host loses power`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.pushServerImages()
        let uploads = Uploads(lab: lab, cloud: try await Cloud.start(beside: lab))
        do {
            try await lab.restoring { try await uploads.run() }
        } catch {
            try? await uploads.cleanUp()
            throw error
        }
        try await uploads.cleanUp()
        try await lab.onAll("! systemctl is-active trivet-port-2222.socket")
    }
}

/// An SFTP server behind a private port. The mock Cloudflare carries no private traffic, so the client runs on a host
/// as the connector's user, to which the connector's firewall rules apply.
private struct Uploads {
    let lab: TestLab
    let cloud: Cloud

    private static let asConnector = "setpriv --reuid=trivet-tunnel --regid=65534 --clear-groups"
    private static let compose = """
        services:
          sftp:
            image: registry.internal:5000/servers/sftp:1
            volumes:
              - incoming:/home/upload/incoming
              - ./host_key:/etc/ssh/ssh_host_ed25519_key:ro
              - ./pc.pub:/home/upload/.ssh/keys/pc.pub:ro
        volumes:
          incoming:

        """

    func run() async throws {
        try await addStack()
        try await cloud.moveIn()
        let account = try await Shell.check(Command("curl", ["-s", "http://\(cloud.address):8080/control"]))
        #expect(account.output.contains("10.77.255.1/32"), "the tunnel has no route to the service address")
        let mark = "\(Int.random(in: 1_000_000...9_999_999))"
        for host in lab.names { try await upload("before-\(mark)-\(host)", through: host) }
        try await lab.trivet("status").says("10.77.255.1:2222")
        let places = try await lab.places(of: "uploads_sftp")
        let lost = try #require(places.first)
        try await expectClosed(taskHost: lost)
        try await lab.lab("kill", lost)
        for host in lab.names where host != lost {
            try await upload("after-\(mark)-\(host)", through: host)
            try await lab.trivet("exec", "uploads_sftp", "--", "sh", "-c", "cat /home/upload/incoming/*").expect(0)
                .says("before-\(mark)-\(lost)", "after-\(mark)-\(host)")
        }
    }

    func cleanUp() async throws {
        try await cloud.stop()
        try await Shell.check(Command("rm", ["-rf", "\(lab.directory)/uploads"]))
        try await eventually("the volume is removed", within: .seconds(60), every: .seconds(2)) {
            try await lab.trivet("volume", "remove", "uploads_incoming", "--yes").succeeded
        } orSaying: {
            (try? await lab.trivet("volume", "remove", "uploads_incoming", "--yes").words) ?? ""
        }
    }

    private func addStack() async throws {
        let keys = """
            cd \(lab.directory); rm -rf uploads; mkdir uploads
            for key in host_key pc; do ssh-keygen -q -t ed25519 -N '' -f uploads/$key; done
            """
        try await Shell.check(Command("sh", ["-ec", keys]))
        try lab.write("uploads/compose.yaml", Self.compose)
        let entry = "  uploads: { compose: uploads/compose.yaml, private_ports: { 2222: sftp:22 } }\n"
        try lab.edit("trivet.yaml", "\nstacks:\n", "\nstacks:\n" + entry)
    }

    /// Uploads a file that contains its own name. The client accepts only the mounted host key.
    private func upload(_ name: String, through host: String) async throws {
        let hostKey = try lab.read("uploads/host_key.pub")
        let clientKey = try lab.read("uploads/pc")
        let script = """
            set -e; umask 077; folder=$(mktemp -d); trap 'rm -rf "$folder"' EXIT; cd "$folder"
            cat > key; echo '[10.77.255.1]:2222 \(hostKey)' > known; echo \(name) > file; chown -R trivet-tunnel .
            echo 'put -f file incoming/\(name)' | timeout 40 \(Self.asConnector) sftp -F none -b - -i key -P 2222 \
            -o UserKnownHostsFile=known -o StrictHostKeyChecking=yes upload@10.77.255.1
            """
        var said = ""
        try await eventually("\(name) is uploaded", within: .seconds(90), every: .seconds(2)) {
            let result = try await lab.on(host, script, input: clientKey)
            said = result.words
            return result.succeeded
        } orSaying: {
            let relay = try? await lab.on(host, "journalctl -u 'trivet-port-*' -n 12 -o cat")
            let status = try? await lab.trivet("status", timeout: 30)
            return "\(status?.words ?? "")\n\(relay?.words ?? "")\n\(said)"
        }
    }

    /// Checks the firewall from outside, from another stack's container, and from the connector to the database.
    private func expectClosed(taskHost: String) async throws {
        let outside = try lab.host(taskHost).outside
        let open = try await EndToEnd.Serving.scan(
            [outside],
            from: "198.18.\(lab.number).254",
            over: "tl\(lab.number)-out"
        )
        #expect(open == [outside: ["22"]])
        let places = try await lab.places(of: "almanac_app")
        let script = """
            probe() { port=$1; shift; "$@" socat -u /dev/null TCP:10.77.255.1:$port,connect-timeout=2 && echo open || echo closed; }
            pid=$(docker inspect -f '{{.State.Pid}}' $(docker ps -q -f name=almanac_app | head -n 1))
            echo "container to edge: $(probe 80 nsenter -n -t $pid)"
            echo "container to port: $(probe 2222 nsenter -n -t $pid)"
            echo "connector to database: $(probe 3306 \(Self.asConnector))"
            """
        let host = try #require(places.first)
        try await lab.on(host, script)
            .says("container to edge: open", "container to port: closed", "connector to database: closed")
    }
}
