import Hosts
import Planning
import Testing

extension EndToEnd.Access {
    /// VXLAN stands in for the VPN, because every kernel that runs the lab has it.
    @Test func `an operator who comes through a tunnel is asked for its port, and then gets through`() async throws {
        let lab = try await Labs.up("test-access", "--hosts", "1", "--plain")
        try await lab.trivet("init").expect(0)
        let prefix = "fd78:\(lab.number)"
        let device = "tl\(lab.number)-vpn"
        // The kernel removes the tunnel with the link below it.
        func tunnel(to remote: String, over link: String, end: Int) -> String {
            """
            ip link add \(device) up type vxlan id \(lab.number + 1) remote \(remote) dstport 4790 dev \(link) &&
                ip address add \(prefix)::\(end)/64 dev \(device) nodad
            """
        }
        try await lab.on("kestrel", tunnel(to: lab.internet, over: "eth1", end: 1)).expect(0)
        try await Shell.check(
            Command("sh", ["-c", tunnel(to: lab.hosts[0].outside, over: "tl\(lab.number)-out", end: 2)])
        )
        try lab.edit("trivet.yaml", "root@\(lab.hosts[0].outside)", "\"root@[\(prefix)::1]:22\"")
        let admin = "admin: [\"\(prefix)::/64\"]"
        try lab.edit("trivet.yaml", "admin: [\(lab.internet)]", admin)
        try await lab.trivet("trust", "--yes").expect(0)
        try await lab.trivet("apply", "--yes", "--only", "firewall").expect(2).says(
            "you are connected through \(device)"
        )

        try lab.edit("trivet.yaml", admin, "\(admin)\n  vpn: [4790/udp]")
        try await lab.trivet("apply", "--yes", "--only", "firewall").expect(0).says("Done.")
        try await lab.trivet("plan", "--only", "firewall", "--exit-code").expect(0)
        try await Labs.down("test-access")
    }
}

extension EndToEnd.Drift {
    @Test func `the template of cloud-init gets the registry's name, and is not recreated once it is gone`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        let template = "/etc/cloud/templates/hosts.debian.tmpl"
        try await lab.restoring {
            try await lab.on("merlin", "mkdir -p /etc/cloud/templates; echo '## template:jinja' > \(template)").expect(
                0
            )
            try await lab.trivet("apply", "--yes", "--only", "base").expect(0)
            try await lab.on("merlin", "cat \(template); rm \(template)").expect(0).says(
                "## template:jinja",
                " registry.internal"
            )
        }
        try await lab.on("merlin", "test -e \(template)").expect(1)
    }

    /// Hosts in containers cannot run the guard. A unit of its name logs a kill and never becomes ready.
    @Test func `an fsync guard that is down is in the status, and its kill is an event`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let script = #"""
                set -e
                printf '%s\n' '[Service]' Type=notify TimeoutStartSec=300 \
                    'ExecStart=/bin/sh -c "echo \"killed php-fpm (process 71): Ceph refused its data\"; exec sleep 300"' \
                    > /run/systemd/system/trivet-fsync-guard.service
                systemctl daemon-reload
                systemctl start --no-block trivet-fsync-guard
                sed -i '1a {"system":"volumes","resource":{"kind":"unit","name":"trivet-fsync-guard.service"}},' /var/lib/trivet/manifest.json
                """#
            try await lab.on("merlin", script).expect(0)
            try await eventually("the kill is an event", within: .seconds(90), every: .seconds(2)) {
                try await lab.trivet("events").words.contains("php-fpm (process 71)")
            }
            try await lab.trivet("status").says("the fsync guard on merlin is not running")
        }
    }
}
