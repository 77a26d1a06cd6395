package import Estate
package import Planning

/// Installs Docker Engine and joins the hosts into a Swarm.
package enum SwarmSystem: System {
    package static let name = SystemName("containers")
    package static let held = ["docker.io"]

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        let release = design.facts[host.name]?.release
        // Debian 12 has the client inside docker.io.
        let docker = release == "bookworm" ? ["docker.io"] : ["docker.io", "docker-cli"]
        // Docker's package only recommends the AppArmor tools. Without them, Docker silently runs containers
        // unconfined.
        let hasAppArmor = design.facts[host.name]?.kernelHasAppArmor ?? false
        let packages = docker + (hasAppArmor ? ["apparmor"] : [])
        // Existing networks adopt this default MTU when Docker restarts. The plan shows that restart.
        let defaultMTU = release == "bookworm" ? nil : shortMTU(in: design)
        return (design.estate.hosts.count > 2 ? SwarmLeadership.resources + NodePause.resources : []) + [
            .file(File("/etc/docker/daemon.json", SealedText(settings(mtu: defaultMTU)))),
            .file(File(portsDropIn, SealedText(ports))),
            .packages(Packages("containers", packages + ["iptables", "curl", OneOffRun.shellPackage], held: held)),
            .unit(
                Unit(
                    "docker.service",
                    watches: ["/etc/docker/daemon.json", VolumeDriver.dropIn, portsDropIn],
                    ready: Command("docker", ["info", "--format", "{{.ServerVersion}}"]),
                    rejoined: Command("sh", ["-c", isInQuorum]),
                    whole: hasAppArmor ? hasRulesAndProfile : hasRules,
                    caution: "the containers on this host restart or move to other hosts"
                )
            ),
        ]
    }

    private static let hasRules = Command("iptables", ["-w", "5", "-t", "nat", "-S", "DOCKER"])

    /// Checks that Docker's iptables rules and AppArmor profile are loaded. Docker loads the profile only at start-up,
    /// and only if the AppArmor tools are installed.
    private static let hasRulesAndProfile = Command(
        "sh",
        [
            "-c",
            """
            \(hasRules) > /dev/null || exit
            grep -q '^docker-default ' /sys/kernel/security/apparmor/profiles || { echo 'its containers run without AppArmor'; exit 1; }
            """,
        ]
    )

    /// A script that checks that a restarted manager can list the Swarm's nodes. Workers and hosts outside a Swarm pass
    /// immediately.
    private static let isInQuorum = """
        case $(docker info --format '{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}}') in
        'active true') timeout 20 docker node ls -q ;;
        'active false' | inactive*) ;;
        *) docker info --format '{{.Swarm.Error}}' >&2; exit 1 ;;
        esac
        """

    private static let portsDropIn = "/etc/systemd/system/docker.service.d/trivet-ports.conf"

    /// A drop-in that shifts the start of the ephemeral port range by an eighth at each Docker start. Docker allocates
    /// ports from the start of the range, so a peer with a stale task address would otherwise soon reach a different
    /// service.
    private static let ports = #"""
        [Service]
        ExecStartPre=-/bin/sh -c '\
            range=/proc/sys/net/ipv4/ip_local_port_range; kept=/run/trivet-ports; starts=/var/lib/trivet/docker.starts; \
            [ -e $$kept ] || cat $$range > $$kept; read -r first last < $$kept; \
            read -r n < $$starts; n=$$(((n + 1) %% 8)); echo $$n > $$starts; \
            echo $$((first + n * (last - first) / 8)) $$last > $$range'
        ExecStartPost=-/bin/sh -c 'cat /run/trivet-ports > /proc/sys/net/ipv4/ip_local_port_range'

        """#

    /// The smallest MTU of the private interfaces, if it is less than overlay networks assume. Their packets would be
    /// fragmented, and some networks lose the second fragment.
    private static func shortMTU(in design: Design) -> Int? {
        guard !design.estate.network.isMesh else { return Mesh.mtu }
        let all = design.estate.hosts.compactMap { design.facts[$0.name]?.mtu(with: $0.address) }
        return all.min().flatMap { $0 < 1500 ? $0 : nil }
    }

    /// The MTU to set on each stack network, because Docker on Debian 12 cannot configure a default MTU for them.
    package static func mtuOfStackNetworks(in design: Design) -> Int? {
        design.facts.values.contains { $0.release == "bookworm" } ? shortMTU(in: design) : nil
    }

    /// Renders `daemon.json`. The `local` log driver rotates logs, which Docker's default driver does not.
    private static func settings(mtu: Int?) -> String {
        let options = mtu.map { "\"overlay\": { \"com.docker.network.driver.mtu\": \"\($0)\" }" }
        return """
            {
              "default-address-pools": [{ "base": "\(Network.dockerBridges)", "size": 24 }],\(options.map { "\n  \"default-network-opts\": { \($0) }," } ?? "")
              "log-driver": "local",
              "log-opts": { "max-file": "5", "max-size": "20m" },
              "shutdown-timeout": 60
            }

            """
    }

    package static func clusterStep(in design: Design) -> (any ClusterStep)? {
        var goal = swarm(of: design.estate)
        goal.expectsNewAddress = design.growth?.scope == .forecast
        if let growth = design.growth, growth.stagesCeph {
            goal.drained = design.estate.hosts.map(\.name).filter { !growth.formerHosts.contains($0) }
        }
        return SwarmStep(goal)
    }

    /// Returns the desired Swarm: one manager, three from three hosts, and five from seven. The first hosts in the
    /// estate file are the managers, so the choice is stable.
    package static func swarm(of estate: Estate) -> SwarmGoal {
        let managers =
            switch estate.hosts.count {
            case ...2: 1
            case 3...6: 3
            default: 5
            }
        return SwarmGoal(
            members: estate.hosts.enumerated().map { index, host in
                SwarmGoal.Member(host: host.name, address: host.address, manager: index < managers)
            },
            // With three or more hosts, the agents fail over the services that can safely run twice. Only the other
            // services depend on Swarm's heartbeat.
            heartbeat: (estate.hosts.count < 3 ? 2 : 3) * estate.timeoutFactor
        )
    }
}
