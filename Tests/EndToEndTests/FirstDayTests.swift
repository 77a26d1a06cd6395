import FoundationEssentials
import Hosts
import Planning
import Testing

/// The README's commands on one server without any of Trivet's packages. The tests build on each other's lab.
extension EndToEnd.FirstDay {
    @Test func `init, add and apply end with a page that only the operator's link opens`() async throws {
        let server = FirstServer(lab: try await Labs.up(FirstServer.name, "--hosts", "1", "--plain", "--rented"))
        let lab = server.lab
        try HostFile.remove("\(lab.directory)/trivet.yaml")
        try await lab.output(
            on: "kestrel",
            "mkdir -p /etc/sysctl.d; echo net.ipv4.ip_forward=0 > /etc/sysctl.d/99-provider.conf"
        )
        try await lab.trivet("init", "--yes", "--name", "first", lab.hosts[0].login).expect(0)
        let authority = "ca: https://\(lab.internet):14000/dir, root: lab-authority.pem"
        try lab.edit("trivet.yaml", "edge: acme\n", "edge: { acme: { \(authority) } }\n")
        try await lab.lab("start", "--all")
        try await lab.trivet("add", try await server.writeApplication(), "--route", "blog.example=web:80").expect(0)
        let applied = try await lab.trivet("apply", "--yes", timeout: 900).expect(0)
        applied.says("Done.", "blog is closed to strangers", "published: true")
        #expect(
            try await lab.output(on: "kestrel", "sysctl --system > /dev/null 2>&1; sysctl -n net.ipv4.ip_forward")
                == "1"
        )
        // Scheduled upgrades need this before the first reboot.
        try await lab.on("kestrel", "systemd-run --wait true").expect(0)

        let link = try #require(applied.words.firstMatch(of: /https:\S+key=\S+/)).output
        #expect(try await server.visit("https://blog.example/").code == 403)
        #expect(try await server.visit("\(link.dropLast())x").code == 403)
        let page = try await server.visit(String(link), "--location", "--cookie", "")
        #expect(page.code == 200 && page.body.contains("Install me"), "\(page)")

        let inPipeline = try await lab.trivet("apply", "--yes", environment: ["CI": "true"]).expect(0)
        inPipeline.says("outside of CI").doesNotSay("key=")

        try lab.publish()
        try await lab.trivet("apply", "--yes").expect(0).doesNotSay("closed to strangers")
        #expect(try await server.visit("https://blog.example/").code == 200)
    }

    @Test func `SSH takes only keys, from any address, and cuts a flood of connections short`() async throws {
        let lab = try await Labs.lab(FirstServer.name)
        let (target, home) = (lab.hosts[0].outside, "198.18.\(lab.number).253")
        try await Shell.check(Command("ip", ["address", "replace", "\(home)/24", "dev", "tl\(lab.number)-out"]))
        let ssh = ["-F", "\(lab.directory)/ssh_config", "-b", home, "-o", "BatchMode=yes", target, "true"]
        try await Shell.run(Command("ssh", ssh)).expect(0)
        try await Shell.run(Command("ssh", ["-o", "PubkeyAuthentication=no"] + ssh)).says("denied (publickey).")
        let flood = """
            import socket, sys
            for count in range(200):
                try: socket.create_connection((sys.argv[1], 22), 0.1, (sys.argv[2], 0)).close()
                except TimeoutError: break
            print(count)
            """
        let admitted = Int(try await Shell.check(Command("python3", ["-c", flood, target, home])).lines[0])
        #expect((100..<199).contains(admitted ?? 0))
        try await lab.trivet("plan", "--exit-code").expect(0)
    }

    @Test func `neither a container nor a build reaches the metadata or a task's port`() async throws {
        let lab = try await Labs.lab(FirstServer.name)
        // The provider's service is a network namespace inside the host, so no packet leaves the lab.
        let provider = """
            set -e; ip netns add provider; ip link add meta up type veth peer name eth0 netns provider
            ip -n provider link set eth0 up; ip -n provider address add 169.254.169.254/30 dev eth0
            ip address add 169.254.169.253/30 dev meta
            systemd-run --quiet ip netns exec provider /root/busybox/usr/bin/busybox httpd -f -h /etc
            until curl -sf http://169.254.169.254/hostname; do sleep 0.1; done
            """
        try await lab.on("kestrel", provider).expect(0)
        let metadata = "http://169.254.169.254/hostname"
        try await lab.trivet("exec", "blog_web", "--", "/busybox", "wget", "-qO-", metadata).expect(1).says("refused")

        let port = try await lab.output(
            on: "kestrel",
            "docker port $(docker ps -qf name=blog_web) | sed -n '1s/.*://p'"
        )
        try await lab.on("kestrel", "curl -sf http://127.0.0.1:\(port)/").expect(0)
        let directory = "/var/lib/trivet/lab/\(lab.name)/thief"
        let addresses = ["127.0.0.1", lab.hosts[0].outside].map { "http://\($0):\(port)/index.html" }
        for address in [metadata] + addresses {
            try HostFile.write("\(directory)/Dockerfile", Array("FROM scratch\nADD \(address) /loot\n".utf8))
            try await lab.trivet("image", "build", directory).expect(1).says("dial tcp")
        }
    }

    @Test func `an application that listens on another port is not reported as done`() async throws {
        let lab = try await Labs.lab(FirstServer.name)
        try lab.edit("trivet.yaml", "web:80", "web:81")
        try await lab.trivet("apply", "--yes").says("refuses connections").doesNotSay("Done.")
        try lab.edit("trivet.yaml", "web:81", "web:80")
        try await lab.trivet("apply", "--yes").expect(0).says("Done.")
    }

    @Test func `a certificate follows a DNS record that is created by hand within seconds`() async throws {
        let server = FirstServer(lab: try await Labs.lab(FirstServer.name))
        let lab = server.lab
        try await server.withNameServer { addRecord in
            // The lab's authority finds every name, so a closed port stands for the missing record.
            let closed = "add table ip gone; add chain ip gone in { type filter hook input priority -9; }"
            try await lab.on(
                "kestrel",
                "nft '\(closed); add rule ip gone in tcp dport 80 ip saddr \(lab.internet) reject'"
            )
            .expect(0)
            try lab.edit("trivet.yaml", "      blog.example:", "      late.example: web:80\n      blog.example:")
            try await lab.trivet("apply", "--yes").expect(0).says(
                "late.example has no certificate yet: the name does not"
            )
            try await lab.on("kestrel", "nft delete table ip gone").expect(0)
            #expect(try await server.visit("http://late.example/").code == 308)

            try await addRecord("late.example")
            // Caddy's own next attempt comes after a minute.
            try await eventually("the name has HTTPS", within: .seconds(30)) {
                try await server.visit("https://late.example/").code == 200
            }
            try await lab.on("kestrel", "journalctl -u trivet-agent").says("ordering certificates again")
        }
    }
}

private struct FirstServer {
    static let name = "test-first"

    let lab: TestLab

    func visit(_ url: String, _ options: String...) async throws -> Visit {
        try await lab.visit(url, at: lab.hosts[0].outside, root: try await lab.publicRoot(), options)
    }

    /// Writes an application with a volume, whose image is built from Debian's BusyBox, and returns its directory.
    func writeApplication() async throws -> String {
        let directory = "/var/lib/trivet/lab/\(lab.name)/blog"
        let files = [
            "compose.yaml": "services: { web: { build: ., volumes: ['data:/data'] } }\nvolumes: { data: {} }\n",
            "Dockerfile": """
            FROM scratch
            COPY busybox /
            RUN ["/busybox", "sh", "-c", "echo Install me > /index.html"]
            STOPSIGNAL SIGKILL
            CMD ["/busybox", "httpd", "-f"]

            """,
        ]
        for (name, text) in files { try HostFile.write("\(directory)/\(name)", Array(text.utf8)) }
        try await lab.output(
            on: "kestrel",
            "cd /root && apt-get download busybox-static && dpkg -x busybox*.deb busybox"
        )
        let program = "/var/lib/trivet/lab/\(lab.name)/hosts/kestrel/root/root/busybox/usr/bin/busybox"
        try await Shell.check(Command("cp", [program, directory]))
        return directory
    }

    /// Makes this machine the host's resolver, and the name server of `example`.
    func withNameServer(_ body: (_ addRecord: (String) async throws -> Void) async throws -> Void) async throws {
        let process = "\(UnderTest.project)/Tests/Doubles/process"
        func serve(_ records: [String]) async throws {
            let server = ["dnsmasq", "--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts"]
            let zone = ["--local=/example/", "--dns-rr=example,2,026e73076578616d706c6500"]
            let place = ["--pid-file=", "--bind-interfaces", "--listen-address=\(lab.internet)"]
            let all = (["ns.example,\(lab.internet)"] + records).map { "--host-record=\($0)" }
            let start = ["-c", #""$@" > /dev/null 2>&1"#, "sh", process, "start", Self.name]
            try await Shell.check(Command("sh", start + server + zone + place + all))
        }
        try await serve([])
        try await lab.output(on: "kestrel", "echo nameserver \(lab.internet) > /etc/resolv.conf")
        let result = await Result.of { try await body { try await serve(["\($0),\(lab.hosts[0].outside)"]) } }
        try await Shell.check(Command(process, ["stop", Self.name]))
        try result.get()
    }
}
