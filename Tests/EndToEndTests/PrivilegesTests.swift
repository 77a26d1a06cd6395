import Hosts
import Planning
import Testing

extension EndToEnd.Deploying {
    @Test func `the plan marks the privileges that a service gains or loses, and names paths outside the estate`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let source = try Self.writeProbe(beside: lab)
            try lab.removeEgressLimit()
            try await lab.trivet(
                "add",
                source,
                "--allow-path",
                "/etc/os-release",
                "--route",
                "probe.weather.example=plain:80",
                "--yes"
            ).expect(0)
            try await lab.trivet("deploy", "probe", "--yes").expect(0).says(
                "probe gains a privilege: the Docker socket",
                "probe gains a privilege: the host's network"
            )
            try await lab.trivet("plan", "--only", "stacks", "--exit-code").expect(0).says(
                "os-release, outside the estate's directory"
            )

            try lab.edit("stacks/probe/compose.yaml", "[net_admin]", "[SYS_ADMIN]")
            try lab.edit("stacks/probe/compose.yaml", "/host:ro", "/host")
            let marks = try await lab.trivet("plan", "--only", "stacks").expect(0).lines.filter {
                $0.contains("privilege")
            }
            #expect(
                marks.map { String($0.drop(while: \.isWhitespace)) } == [
                    "! probe gains a privilege: the host path /etc (writable)",
                    "! probe gains a privilege: the capability SYS_ADMIN",
                    "! probe loses a privilege: the host path /etc (read-only)",
                    "! probe loses a privilege: the capability NET_ADMIN",
                ]
            )
        }
    }

    /// Writes an application that asks for many privileges, and returns its directory.
    private static func writeProbe(beside lab: TestLab) throws -> String {
        let compose = """
            services:
              probe:
                image: &image registry.internal:5000/weather/almanac:1
                deploy: { replicas: 0 }
                network_mode: host
                cap_add: [net_admin]
                volumes: ["/var/run/docker.sock:/s", "etc:/host:ro", "./note:/note"]
                env_file: /etc/os-release
              plain: { image: *image, deploy: { replicas: 0 }, networks: [default, proxy] }
            volumes: { etc: { driver_opts: { type: none, o: bind, device: /etc } } }
            networks: { proxy: { external: true } }

            """
        let source = "\(lab.directory)/../probe"
        for (path, text) in ["compose.yaml": compose, "note": "a"] {
            try HostFile.write("\(source)/\(path)", Array(text.utf8))
        }
        return source
    }
}

extension EndToEnd.Drift {
    @Test func `apply takes the databases out of a link that an earlier version has made to an old server`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let unit = "/etc/systemd/system/trivet-moving-old.example.service"
            let forwards =
                "-R 127.0.0.1:9780:127.0.0.1:80 -R 127.0.0.1:9781:/run/mysqld/mysqld.sock -L 127.0.0.1:20001:/run/mysqld/mysqld.sock"
            try await lab.on(
                "kestrel",
                "printf '[Service]\\nExecStart=true -o ExitOnForwardFailure=yes \(forwards) old\\n' > \(unit)"
            ).expect(0)
            try await lab.trivet("apply", "--yes").expect(0).says("restrict the link to old.example")
            try await lab.trivet("plan", "--exit-code").expect(0)
            try await lab.on("kestrel", "cat \(unit) && rm -r \(unit) /var/lib/trivet/moving/old.example").expect(0)
                .says("yes -R 127.0.0.1:9780:127.0.0.1:9741 old")
        }
    }
}
