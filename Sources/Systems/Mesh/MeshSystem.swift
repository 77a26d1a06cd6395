package import Estate
package import Planning

/// Connects the hosts through WireGuard. ``MeshStep`` exchanges their keys.
package enum MeshSystem: System {
    package static let name = SystemName("mesh")
    package static let unit = "trivet-mesh.service"
    private static let unitPath = "/etc/systemd/system/\(unit)"
    private static let script = "\(MeshCommands.directory)/up"

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard design.estate.network.isMesh, let range = design.estate.network.privateRange else { return [] }
        let hasModule = design.facts[host.name]?.kernelHasWireGuard ?? true
        let isUp = Command("sh", ["-c", "ip -o address show up dev \(Mesh.device) | grep -q . || { \(lack); }"])
        return [
            .packages(Packages("mesh", ["wireguard-tools"] + (hasModule ? [] : ["wireguard-go"]))),
            .directory(Directory(MeshCommands.directory, mode: "0700")),
            .file(File(script, SealedText(MeshCommands.upScript))),
            .file(File(unitPath, SealedText(service(address: host.address, range: range)))),
            .unit(Unit(unit, watches: [unitPath], whole: isUp)),
        ]
    }

    private static let lack = "echo 'its interface is down'; exit 1"

    package static func clusterStep(in design: Design) -> (any ClusterStep)? {
        let estate = design.estate
        guard estate.network.isMesh else { return estate.hosts.count > 1 ? PrivateNetworkCheck(estate.hosts) : nil }
        let endpoints = estate.meshEndpoints ?? [:]
        return MeshStep(
            members: estate.hosts.map {
                MeshMember(host: $0.name, address: $0.address, endpoint: endpoints[$0.name] ?? "")
            }
        )
    }

    /// Renders the unit. It leaves the interface up when it stops, because CephFS needs it until the very end of a
    /// shutdown.
    private static func service(address: String, range: AddressRange) -> String {
        """
        [Unit]
        Description=Trivet's WireGuard mesh
        After=trivet-firewall.service
        Before=network-online.target docker.service mariadb.service
        StartLimitIntervalSec=0

        [Service]
        Type=oneshot
        RemainAfterExit=yes
        ExecStart=/bin/sh -eu \(script) \(address) \(range) \(Mesh.mtu)
        KillMode=process
        TimeoutStartSec=120
        Restart=on-failure
        RestartSec=2
        OOMScoreAdjust=-900

        [Install]
        WantedBy=multi-user.target

        """
    }
}

/// Commands that call the functions in `mesh.sh` on a host.
package enum MeshCommands {
    static let directory = "/etc/trivet/mesh"
    private static let file = ShellFile(PackageResources.mesh_sh)
    private static var values: KeyValuePairs<String, String> {
        ["directory": directory, "device": Mesh.device, "port": "\(Mesh.port)"]
    }

    static var upScript: String { file.script("up", values: values) + " \"$@\"\n" }
    /// Prints what ``HostMesh`` parses.
    package static let state = file.call("state", values: values, timeout: 10)
    /// Creates the key that the host starts to use when its peers learn it.
    package static let makeNextKey = file.call("make_key", ["next-key"], values: values)

    static func setPeers(_ text: String, rotates: Bool) -> Command {
        file.call("set_peers", [rotates ? "yes" : "no"], values: values, input: text)
    }
}
