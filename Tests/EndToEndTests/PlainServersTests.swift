import Hosts
import Planning
import Testing

/// Servers with one disk and only a public address. The tests build on each other's lab.
extension EndToEnd.PlainServers {
    @Test func `init proposes files and a mesh, and a plan finds a blocked port before anything changes`() async throws
    {
        _ = try await Labs.up(PlainEstate.name, "--hosts", "4", "--rented")
        let lab = try await PlainEstate().lab
        try HostFile.remove("\(lab.directory)/trivet.yaml")
        try await lab.run(["init", "--yes", "--name", "plain"] + lab.hosts.map { "root@\($0.outside)" }).expect(0)
            .says("host1 has no empty disk", "WireGuard encrypts", "so Trivet logs in as admin@")
        for (place, name) in lab.names.enumerated() { try lab.edit("trivet.yaml", "host\(place + 1)", name) }
        // The hosts share this machine's disk.
        try lab.write("trivet.yaml", lab.read("trivet.yaml").replacing(/file: \d+G/, with: "file: 5G"))
        let block = "add table ip provider; add chain ip provider in { type filter hook input priority 0; }"
        try await lab.inNetwork(of: "osprey", "nft", "\(block); add rule ip provider in udp dport 9743 drop")
        try await lab.inNetwork(of: "osprey", "nft", "add rule ip provider in udp sport 9743 drop")
        try await lab.trivet("apply", "--yes").expect(1).says("no UDP packet passes between kestrel", "and osprey")
        try await lab.on("kestrel", "ls /etc/trivet").expect(2)
        try await lab.inNetwork(of: "osprey", "nft", "delete table ip provider")
    }

    @Test func `they serve a page and a public port on every host, also with large packets`() async throws {
        let estate = try await PlainEstate()
        let lab = estate.lab
        let authority = "ca: https://\(lab.internet):14000/dir, root: lab-authority.pem"
        try lab.edit("trivet.yaml", "edge: acme\n", "edge: { acme: { email: ops@weather.example, \(authority) } }\n")
        try lab.edit("trivet.yaml", "\nhosts:", "\nbackup: off\nnotify: off\nhosts:")
        try await estate.forwardSpareToFirstHost()
        try await lab.lab("start", "--all")
        try await lab.trivet("apply", "--yes", timeout: 600).expect(0)
        try await lab.pushHello()
        try await estate.addHello(route: "weather.example")
        try lab.edit("trivet.yaml", "    routes:", "    public_ports: { 2222: web:80 }\n    routes:")
        try await lab.trivet("apply", "--yes").expect(0)
        try await lab.on("kestrel", "seq 2000000 | dd of=\(PlainEstate.file) bs=1M iflag=fullblock conv=fsync").expect(
            0
        )
        try await estate.serves()
        let root = try await lab.publicRoot()
        for host in lab.hosts {
            try await eventually("\(host.host) serves the page", within: .seconds(90), every: .seconds(1)) {
                try await lab.visit("https://weather.example/", at: host.outside, root: root).code == 200
            }
        }
        try await lab.trivet("status").expect(0).says("survive the loss of any one host", "2222  hello_web  every host")
        try await lab.trivet("plan", "--exit-code").expect(0)
    }

    @Test func `hosts with the same hostname are told apart by a move, a run and a drain`() async throws {
        let estate = try await PlainEstate()
        let lab = estate.lab
        for host in ["merlin", "kestrel"] {
            try await lab.trivet("service", "move", "hello_web", host).expect(0)
            #expect(try await lab.places(of: "hello_web") == [host])
        }
        try await lab.trivet("run", "hello_web", "--", "/bin/busybox", "echo", "once").expect(0).says("once")
        try await lab.trivet("host", "drain", "kestrel").expect(0)
        try await lab.trivet("status").says("kestrel is drained").doesNotSay("merlin is drained", "VPS-4711")
        try await lab.trivet("host", "resume", "kestrel").expect(0)
        try await estate.serves()
    }

    @Test func `a service learns the client's address through the PROXY protocol`() async throws {
        let lab = try await PlainEstate().lab
        let command = "[/bin/busybox, nc, -ll, -p, '25', -e, /bin/busybox, head, -n, '1']"
        let service = "{ image: \"\(TestLab.images)/hello:1\", command: \(command), stop_signal: SIGKILL }"
        try lab.write("echo.yaml", "services: { mail: \(service) }\n")
        let stack = "  echo: { compose: echo.yaml, public_ports: { 25: { to: mail:25, proxy_protocol: true } } }\n"
        try lab.edit("trivet.yaml", "stacks:\n", "stacks:\n\(stack)")
        try await lab.trivet("apply", "--yes").expect(0)
        for host in lab.hosts {
            try await Shell.run(Command("bash", ["-c", "head -n 1 < /dev/tcp/\(host.outside)/25"], timeout: 60))
                .expect(0).says("PROXY TCP4 \(lab.internet) ")
        }
        try lab.edit("trivet.yaml", stack, "")
        try await lab.trivet("apply", "--yes").expect(0)
    }

    @Test func `keys are replaced, and a host restores its interface and routes`() async throws {
        let estate = try await PlainEstate()
        let lab = estate.lab
        let before = try await lab.on("merlin", "wg show trivet0 public-key").expect(0).output
        try await lab.trivet("host", "rotate", "merlin", "--yes").expect(0)
        try await lab.on("kestrel", "wg show trivet0 peers").expect(0).doesNotSay(before)
        try await lab.trivet("events").expect(0).doesNotSay("mesh restored")
        try await lab.on("kestrel", "ip link delete trivet0").expect(0)
        try await lab.on("merlin", "ip route flush type unreachable").expect(0)
        try await eventually("both are restored", within: .seconds(30), every: .seconds(1)) {
            try await lab.trivet("events").output.ranges(of: "mesh restored").count == 2
        }
        try await lab.becomesWell(within: .seconds(120))
        try await estate.serves()
    }

    @Test func `a file grows, and its data moves to a partition`() async throws {
        let estate = try await PlainEstate()
        let lab = estate.lab
        let host = "\(try lab.host("kestrel").outside), disks: "
        try lab.edit("trivet.yaml", "\(host)[{ file: 5G }]", "\(host)[{ file: 6G }]")
        try await lab.trivet("apply", "--yes").expect(0).says("enlarge the file")
        try await lab.trivet("storage").says("/6.0 GiB")
        try await estate.withPartition(on: "kestrel") { partition in
            try lab.edit("trivet.yaml", "\(host)[{ file: 6G }]", "\(host)[\(partition)]")
            try await lab.trivet("apply", "--yes", timeout: 600).expect(0)
            try await lab.on("kestrel", "ls /var/lib/trivet-ceph/block").expect(2)
            try await estate.serves()
            try lab.edit("trivet.yaml", "\(host)[\(partition)]", "\(host)[{ file: 5G }]")
            try await lab.trivet("apply", "--yes", timeout: 600).expect(0)
        }
        try await lab.becomesWell(within: .seconds(120))
    }

    @Test func `a file that was deleted is wiped, and built again from the other hosts`() async throws {
        let estate = try await PlainEstate()
        let lab = estate.lab
        try await lab.trivet("host", "wipe", "merlin", "file", "--serial", "0").expect(1).says("keeps its data on")
        try await lab.on("merlin", "systemctl stop 'ceph-osd@*' && rm /var/lib/trivet-ceph/block").expect(0)
        try await eventually("the other hosts serve the files", within: .seconds(120), every: .seconds(1)) {
            let said = try await lab.trivet("storage").words
            return said.contains("shared storage is available") && said.contains("replicas are missing")
        }
        try await lab.trivet("plan").says("trivet host wipe merlin file")
        try await lab.trivet("host", "wipe", "merlin", "file", "--serial", "0").expect(0).says("is empty")
        try await lab.trivet("apply", "--yes", timeout: 600).expect(0).says("create an OSD")
        try await lab.becomesWell(within: .seconds(120))
        try await estate.serves()
    }

    @Test func `a fourth host joins the mesh, and its key is forgotten when it leaves`() async throws {
        let estate = try await PlainEstate()
        let (lab, fourth) = (estate.lab, estate.spare)
        let entry = "  \(fourth.host): { ssh: root@\(fourth.outside) }\n"
        try lab.edit("trivet.yaml", "network:", "\(entry)network:")
        try await lab.trivet("trust", fourth.host, "--yes").expect(0)
        try await lab.trivet("apply", "--yes", timeout: 600).expect(0).says("\(fourth.host) joins as worker")
        let key = try await lab.on(fourth.host, "wg show trivet0 public-key").expect(0).lines[0]
        try await lab.on("osprey", "wg show trivet0 peers").expect(0).says(key)
        try await lab.on(fourth.host, "seq 2000000 | cmp - \(PlainEstate.file)").expect(0)

        try await lab.trivet("host", "drain", fourth.host).expect(0)
        try lab.edit("trivet.yaml", entry, "")
        try await lab.trivet("apply", "--yes", timeout: 600).expect(0).says("remove the node \(fourth.host)")
        for host in lab.names { try await lab.on(host, "wg show trivet0 peers").expect(0).doesNotSay(key) }
        try await lab.becomesWell(within: .seconds(120))
    }

    @Test func `a reboot withdraws a host's records, waits until they have expired, and restores them`() async throws {
        let estate = try await PlainEstate()
        let lab = estate.lab
        try await PlainEstate.withCloud(beside: lab) { cloud in
            try await estate.followHosts(at: cloud)
            async let reboot = cloud.trivet("host", "reboot", "osprey")
            try await estate.records(at: cloud, leadTo: ["kestrel", "merlin"])
            try await estate.serves(through: ["osprey"])
            try await reboot.expect(0).says("the DNS records of osprey to expire")
            try await estate.records(at: cloud, leadTo: lab.names)
        }
    }

    @Test func `a lost host leaves DNS, and returns to it after its replacement`() async throws {
        let estate = try await PlainEstate()
        let lab = estate.lab
        try await PlainEstate.withCloud(beside: lab) { cloud in
            try await estate.followHosts(at: cloud)
            let lost = try await lab.leader()
            try await lab.lab("kill", lost)
            let time = try await estate.records(at: cloud, leadTo: lab.names.filter { $0 != lost })
            print("the records of the Swarm's leader were withdrawn after \(time)")
            try await estate.serves(through: lab.names.filter { $0 != lost })
            try await lab.lab("start", lost, "--fresh")
            try await estate.sendAgent(of: lost, to: cloud)
            try await eventually("the estate misses \(lost)", within: .seconds(90), every: .seconds(1)) {
                try await cloud.trivet("host", "replace", lost).status == 4
            }
            let fingerprint = try await lab.fingerprint(of: lost)
            try await cloud.trivet("host", "replace", lost, "--yes", "--fingerprint", fingerprint).expect(0)
            try await estate.records(at: cloud, leadTo: lab.names)
            try await estate.serves()
        }
    }

    @Test func `the estate is recovered from its backups onto new servers`() async throws {
        let lab = try await PlainEstate().lab
        try await Vault.beside(lab) { vault in
            try lab.edit("trivet.yaml", PlainEstate.records, "")
            try lab.append("backup: \(vault.place)\n")
            try await lab.trivet("backup", "init", "--yes", timeout: 600).expect(0)
            try await lab.trivet("backup", "run", timeout: 300).expect(0)
            try await lab.recover(from: vault, onto: "--hosts", "4", "--rented")
            try await PlainEstate().serves()
        }
    }

    @Test func `one server grows to two and then to three, and keeps its database`() async throws {
        let lab = try await Labs.up(PlainEstate.name, "--hosts", "3", "--rented")
        let rest = "monitoring: off\ndatabase: { databases: { notes: { password: !secret notes } } }\n"

        let one = "hosts: { kestrel: root@\(lab.hosts[0].outside) }\nnetwork: { admin: [\(lab.internet)] }\n"
        try lab.write("trivet.yaml", "estate: plain\n\(one)\(rest)")
        try await lab.trivet("init").expect(0)
        try await lab.trivet("secret", "set", "notes", input: "of-the-tests").expect(0)
        try await lab.trivet("apply", "--yes", timeout: 500).expect(0)
        try await lab.trivet(
            "db",
            "shell",
            "notes",
            input: "CREATE TABLE kept (t TEXT); INSERT INTO kept VALUES ('Grüße')"
        ).expect(0)

        try await lab.trivet("host", "add", "--yes", lab.hosts[1].login).expect(0).says("added host2")
        try await lab.trivet("apply", "--yes", timeout: 600).expect(0).says("move the Swarm of kestrel")
        try await lab.trivet("host", "add", "--yes", lab.hosts[2].login).expect(0).says("added host3")
        // The hosts share this machine's disk.
        try lab.write("trivet.yaml", lab.read("trivet.yaml").replacing(/file: \d+G/, with: "file: 5G"))
        try await lab.trivet("apply", "--yes", timeout: 600).expect(0)
        try await lab.on("osprey", "mariadb notes -e 'SELECT HEX(t) FROM kept'").expect(0).says("4772C3BCC39F65")
    }
}

private struct PlainEstate {
    static let name = "test-plain"
    static let file = "/srv/trivet/volumes/hello_files/numbers"

    static let records = "dns: { cloudflare: !secret dns, records: true }, "

    /// The three hosts of the estate.
    let lab: TestLab
    /// A fourth server, which is not in the estate.
    let spare: LabHostAnswer

    init() async throws {
        let hosts = try await Labs.lab(Self.name).hosts
        lab = TestLab(name: Self.name, hosts: Array(hosts.prefix(3)))
        spare = try #require(hosts.last)
    }

    static func withCloud(beside lab: TestLab, _ body: (Cloud) async throws -> Void) async throws {
        let cloud = try await Cloud.start(beside: lab)
        do { try await body(cloud) } catch {
            try? await cloud.stop()
            throw error
        }
        try await cloud.stop()
    }

    /// The lab's DNS leads to all its servers, so the certificate authority visits the spare one too.
    func forwardSpareToFirstHost() async throws {
        let rules = """
            add table ip visit
            add chain ip visit in { type nat hook prerouting priority -110; }
            add chain ip visit out { type nat hook postrouting priority 90; }
            add rule ip visit in tcp dport 80 dnat to \(lab.hosts[0].outside)
            add rule ip visit out ct status dnat masquerade
            """
        try await lab.inNetwork(of: spare.host, "sysctl", "-w", "net.ipv4.ip_forward=1")
        try await lab.inNetwork(of: spare.host, "nft", rules.replacing("\n", with: "; "))
    }

    /// Adds the example's Compose file with `trivet add`, as the README does.
    func addHello(route: String) async throws {
        let source = "/var/lib/trivet/lab/\(lab.name)/hello"
        let copy = #"cp -rT "$0" "$1" && cd "$1" && mv hello.yaml compose.yaml && rm -f trivet.yaml"#
        try await Shell.check(Command("sh", ["-c", copy, "\(UnderTest.project)/examples/one-host", source]))
        try await lab.trivet("add", source, "--route", "\(route)=web:80", "--yes").expect(0)
        try lab.publish()
    }

    /// Waits until each host's public port delivers the whole file of 15 MB.
    func serves(through hosts: [String]? = nil) async throws {
        for host in hosts ?? lab.names {
            let script = "[ \"$(curl -sm 60 http://$0:2222/files/numbers | cksum)\" = \"$(seq 2000000 | cksum)\" ]"
            try await eventually("\(host) delivers the file", within: .seconds(90), every: .seconds(1)) {
                try await Shell.run(Command("sh", ["-c", script, lab.host(host).outside], timeout: 90)).succeeded
            }
        }
    }

    /// Gives a host the second partition of a disk for the duration of the body.
    func withPartition(on host: String, _ body: (String) async throws -> Void) async throws {
        let script = """
            truncate -s 7G "$0"; disk=$(losetup --find --show --partscan "$0"); rm "$0"
            addpart "$disk" 2 2097152 12582912
            echo "$disk" $(tr : ' ' < "/sys/class/block/${disk##*/}p2/dev")
            """
        let made = try await Shell.check(Command("sh", ["-ec", script, "/var/tmp/\(lab.name)-disk"]))
        let words = try #require(made.lines.first).split(separator: " ")
        let detach = Command("losetup", ["--detach", String(words[0])])
        do {
            try await lab.on(host, "mknod \(words[0])p2 b \(words[1]) \(words[2])").expect(0)
            try await body("\(words[0])p2")
        } catch {
            _ = try? await Shell.run(detach)
            throw error
        }
        try await Shell.check(detach)
    }

    func sendAgent(of host: String, to cloud: Cloud) async throws {
        let directory = "/etc/systemd/system/trivet-agent.service.d"
        let settings = "[Service]\nEnvironment=TRIVET_CLOUDFLARE=http://\(cloud.address):8080\n"
        let script = "mkdir -p \(directory) && cat > \(directory)/dns.conf && systemctl daemon-reload"
        try await lab.on(host, script, input: settings).expect(0)
    }

    func followHosts(at cloud: Cloud) async throws {
        if try !lab.read("trivet.yaml").contains(Self.records) {
            for host in lab.hosts {
                try await sendAgent(of: host.host, to: cloud)
                // The lab's addresses are not routable, so they must be named.
                try lab.edit("trivet.yaml", "\(host.login),", "\(host.login), public: \(host.outside),")
            }
            try lab.edit("trivet.yaml", "acme: { ", "acme: { \(Self.records)")
            try await lab.trivet("secret", "set", "dns", input: "test-token").expect(0)
        }
        try await cloud.trivet("apply", "--yes").expect(0)
        try await records(at: cloud, leadTo: lab.names)
    }

    @discardableResult
    func records(at cloud: Cloud, leadTo hosts: [String]) async throws -> Duration {
        let wanted = try hosts.map { try lab.host($0).outside }.sorted()
        return try await eventually("the records lead to \(hosts)", within: .seconds(60)) {
            try await cloud.state().records.filter { $0.name == "weather.example" }.map(\.content).sorted() == wanted
        }
    }
}

extension TestLab {
    /// Runs this machine's program in a host's network.
    fileprivate func inNetwork(of host: String, _ words: String...) async throws {
        try await Shell.check(Command("ip", ["netns", "exec", "tl\(number)-\(host)"] + words))
    }
}
