import Foundation
import Hosts
import Planning
import Testing

/// A fresh server with OpenSSH's own server, set up as people have it.
extension EndToEnd.Access {
    private static let name = "test-access"

    private func withServer(_ body: (TestLab) async throws -> Void) async throws {
        let lab = try await Labs.up(Self.name, "--hosts", "1", "--plain")
        try await lab.trivet("init").expect(0)
        try await body(lab)
        try await Labs.down(Self.name)
    }

    private func prepend(_ settings: String, to lab: TestLab) throws {
        try lab.write("ssh_config", settings + "\n" + lab.read("ssh_config"))
    }

    @Test func `trust and plan follow an alias, a port and a jump host, and show what a server says`() async throws {
        try await withServer { lab in
            let host = lab.hosts[0]
            try await lab.on(
                "kestrel",
                "printf 'Port 22\\nPort 2201\\n' > /etc/ssh/sshd_config.d/port.conf; systemctl restart ssh"
            ).expect(0)
            try prepend("Host box\n  HostName \(host.private)\n  Port 2201\n  ProxyJump \(host.outside)", to: lab)
            try lab.edit("trivet.yaml", "root@\(host.outside)", "box")
            try await lab.trivet("plan").expect(1).says("trivet trust kestrel")
            try await lab.trivet("trust", "--yes").expect(0).says("(ED25519)", "kestrel: pinned")
            #expect(try lab.read("known_hosts").contains("[\(host.private)]:2201 ssh-ed25519 "))
            try await lab.trivet("trust").expect(0).says("pinned already")
            try await lab.trivet("plan", "--only", "firewall").expect(0).says("firewall inet trivet: load")

            let forced =
                #"sed -i '1s/^/command="echo Log in as admin, not as root.; exit 142" /' /root/.ssh/authorized_keys"#
            try lab.edit("trivet.yaml", "ssh: box", "ssh: root@\(host.outside):2201")
            try await lab.trivet("trust", "--yes").expect(0)
            try await lab.on("kestrel", forced).expect(0)
            let refused = try await lab.trivet("plan").expect(1).says("| Log in as admin, not as root.")
            let suggested = try #require(
                refused.words.split(separator: "try it by hand: ").last?.split(separator: "\n").first
            )
            try await Shell.run(Command("sh", ["-c", String(suggested)])).expect(142).says("Log in as admin")
        }
    }

    @Test func `an operator who comes by IPv6, sudo and another port is warned, and then admitted`() async throws {
        try await withServer { lab in
            let prefix = "fd77:\(lab.number)"
            try await Shell.check(
                Command("ip", ["address", "add", "\(prefix)::fe/64", "dev", "tl\(lab.number)-out", "nodad"])
            )
            let setUp =
                "ip address add \(prefix)::1/64 dev eth1 nodad; echo 'Port 2201' > /etc/ssh/sshd_config.d/port.conf"
            try await lab.on("kestrel", "\(setUp); systemctl restart ssh").expect(0)
            try await lab.on("kestrel", "cat /root/.ssh/authorized_keys > /home/admin/.ssh/authorized_keys").expect(0)
            try lab.edit("trivet.yaml", "root@\(lab.hosts[0].outside)", "\"admin@[\(prefix)::1]:2201\"")
            try await lab.trivet("trust", "--yes").expect(0)
            try await lab.trivet("apply", "--yes", "--only", "firewall").expect(2).says(
                "lock you out",
                "\"\(prefix)::/64\""
            )
            try lab.edit("trivet.yaml", "admin: [\(lab.internet)]", "admin: [\"\(prefix)::/64\"]")
            try await lab.trivet("apply", "--yes", "--only", "firewall").expect(0).says("Done.")
            try await lab.trivet("plan", "--only", "firewall", "--exit-code").expect(0)
            let byIPv4 = Command("ssh-keyscan", ["-T", "2", "-p", "2201", lab.hosts[0].outside])
            #expect(try await Shell.run(byIPv4).output == "")
        }
    }

    @Test func `commands share one login until the host changes its key or loses power`() async throws {
        try await withServer { lab in
            let login = { try await lab.succeed("host", "shell", "kestrel", "--", "printenv", "SSH_CONNECTION").output }
            try prepend("ControlPath none", to: lab)
            #expect(try await login() != login())
            try lab.edit("ssh_config", "ControlPath none", "")
            #expect(try await login() == login())

            let key = "/etc/ssh/ssh_host_ed25519_key"
            try await lab.output(
                on: "kestrel",
                "rm \(key)*; ssh-keygen -q -t ed25519 -N '' -f \(key); systemctl restart ssh"
            )
            try await lab.trivet("plan", "--only", "base").expect(1).says("not the one that is pinned")
            try await lab.succeed("trust", "kestrel", "--replace", "--yes")
            try await lab.succeed("plan", "--only", "base")
            let beforeLoss = try await login()
            try await lab.lab("kill", "kestrel")
            try await lab.lab("start", "kestrel")
            #expect(try await login() != beforeLoss)
            try await lab.lab("kill", "kestrel")
            try await lab.trivet("plan", "--only", "base").expect(1).says("check that the host is running")
        }
    }

    @Test func `sixteen commands at once print only their own output`() async throws {
        try await withServer { lab in
            try await lab.output(on: "kestrel", "echo MaxStartups 100 > /etc/ssh/sshd_config.d/many.conf")
            try await lab.output(on: "kestrel", "systemctl restart ssh")
            // The first round opens the connections, and the second finds them open.
            for _ in 1...2 {
                try await withThrowingDiscardingTaskGroup { group in
                    for _ in 1...16 {
                        group.addTask {
                            let result = try await lab.succeed("host", "shell", "kestrel", "--", "sleep", "3")
                            #expect(result.errors == "")
                        }
                    }
                }
            }
        }
    }

    /// The operator's first connection comes from one address, and all later ones from another, as behind some NAT gateways.
    private func lockOutLaterConnections(_ lab: TestLab) async throws {
        let other = "198.18.\(lab.number).253"
        try await Shell.check(Command("ip", ["address", "add", "\(other)/24", "dev", "tl\(lab.number)-out"]))
        try lab.edit("trivet.yaml", "admin: [\(lab.internet)]", "admin: [\(lab.internet), \(other)]")
        try await lab.trivet("apply", "--yes", "--only", "firewall").expect(0)
        try lab.edit("trivet.yaml", ", \(other)]", "]")
        // Trivet runs `ssh` once to read its settings, and once for the first connection.
        let isEarly = ["query", "first"].map { "mkdir \(lab.directory)/\($0) 2> /dev/null" }.joined(separator: " || ")
        try prepend("ControlPath none\nMatch !exec \"\(isEarly)\"\n  BindAddress \(other)", to: lab)
    }

    @Test func `firewall rules that block new connections are rolled back`() async throws {
        try await withServer { lab in
            try await lockOutLaterConnections(lab)
            try await lab.trivet("apply", "--yes", "--only", "firewall").expect(1).says(
                "the previous rules were restored"
            )
            try await lab.trivet("plan", "--only", "firewall").says("you are connecting from 198.18.\(lab.number).253")
            try await lab.on("kestrel", "grep -F .253 /etc/trivet/firewall.nft").expect(0)
        }
    }

    @Test func `a shared connection to a host that is its own jump host does not confirm new rules`()
        async throws
    {
        try await withServer { lab in
            let host = lab.hosts[0]
            let sharing =
                "Host \(host.outside)\n  ControlMaster auto\n  ControlPersist 90\n  ControlPath /tmp/trivet-test-jump"
            try prepend("Host box\n  HostName \(host.private)\n  ProxyJump \(host.outside)\n\(sharing)", to: lab)
            try lab.edit("trivet.yaml", "root@\(host.outside)", "box")
            let master = "ssh -F \(lab.directory)/ssh_config \(host.outside) true > /dev/null 2>&1"
            try await Shell.check(Command("sh", ["-c", master]))
            try await lab.trivet("trust", "--yes").expect(0)
            try await lab.trivet("apply", "--yes", "--only", "firewall").expect(0)
            try lab.edit("trivet.yaml", "admin: [\(lab.internet)]", "admin: [198.51.100.7]")
            try await lab.trivet("apply", "--yes", "--only", "firewall").expect(1).says(
                "the previous rules were restored"
            )
        }
    }

    @Test func `a host restores its firewall by itself when the operator's machine dies meanwhile`()
        async throws
    {
        try await withServer { lab in
            try await lockOutLaterConnections(lab)
            let isAdmitted = { try await lab.on("kestrel", "nft list table inet trivet | grep -F .253").succeeded }
            _ = try await lab.during("apply", "--yes", "--only", "firewall") { running in
                try await eventually("the new rules are loaded", within: .seconds(60)) { try await !isAdmitted() }
                try await running.send("KILL")
            }
            try await eventually("the previous rules are back", within: .seconds(65), isAdmitted)
        }
    }

    @Test func `a server that is in use is refused with all its reasons, and nothing changes`() async throws {
        try await withServer { lab in
            let dockerCE = """
                mkdir -p /tmp/ce/DEBIAN
                printf 'Package: docker-ce\\nVersion: 5:29\\nArchitecture: all\\nMaintainer: none\\nConflicts: docker.io\\nDescription: none\\n' \\
                    > /tmp/ce/DEBIAN/control
                dpkg-deb -b /tmp/ce /tmp/ce.deb
                """
            let install =
                "DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends /tmp/ce.deb nginx ufw mariadb-server"
            let use = "mariadb -e 'CREATE DATABASE shop' && ufw allow 22/tcp && ufw --force enable"
            try await lab.on("kestrel", "\(dockerCE)\n\(install) && \(use)", timeout: 400).expect(0)
            try await lab.trivet("secret", "set", "blog-db", input: "a-word").expect(0)
            try lab.append("database: { databases: { blog: { password: !secret blog-db } } }\n")
            try await lab.trivet("apply", "--yes").expect(1).says(
                "another Docker (docker-ce)",
                "nginx listens on port 80",
                "would take over: shop",
                "another firewall (ufw)"
            )
            try await lab.on("kestrel", "dpkg -s docker-ce > /dev/null && ! test -e /etc/trivet").expect(0)
        }
    }
}
