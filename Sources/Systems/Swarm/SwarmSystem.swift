package import Estate
package import Planning

/// Docker Engine, and the Swarm that the hosts form.
package enum SwarmSystem: System {
    package static let name = SystemName("containers")
    package static let held = ["docker.io"]

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        let release = design.facts[host.name]?.release
        // Debian 12 has the client inside docker.io.
        let docker = release == "bookworm" ? ["docker.io"] : ["docker.io", "docker-cli"]
        // Docker only recommends AppArmor's tools. Without them it runs containers unconfined, and says nothing.
        let hasAppArmor = design.facts[host.name]?.kernelHasAppArmor ?? false
        let packages = docker + (hasAppArmor ? ["apparmor"] : [])
        // Existing networks follow this default with Docker's restart, which the plan shows.
        let defaultMTU = release == "bookworm" ? nil : shortMTU(in: design)
        return (design.estate.hosts.count > 2 ? SwarmLead.resources : []) + [
            .file(File("/etc/docker/daemon.json", SealedText(settings(mtu: defaultMTU)))),
            .file(File(portsDropIn, SealedText(ports))),
            .packages(Packages("containers", packages + ["iptables", "curl"], held: held)),
            .unit(
                Unit(
                    "docker.service",
                    watches: ["/etc/docker/daemon.json", VolumeDriver.dropIn, portsDropIn],
                    ready: Command("docker", ["info", "--format", "{{.ServerVersion}}"]),
                    rejoined: Command("sh", ["-c", isInQuorum]),
                    whole: hasAppArmor ? hasRulesAndProfile : hasRules,
                    caution: "the containers of this host stop and start again, or move"
                )
            ),
        ]
    }

    private static let hasRules = Command("iptables", ["-w", "5", "-t", "nat", "-S", "DOCKER"])

    /// Docker loads its AppArmor profile when it starts, and only if the tools are there by then.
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

    /// A manager is back when it lists the nodes; a worker, or a host outside of a Swarm, at once.
    private static let isInQuorum = """
        case $(docker info --format '{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}}') in
        'active true') timeout 20 docker node ls -q ;;
        'active false' | inactive*) ;;
        *) docker info --format '{{.Swarm.Error}}' >&2; exit 1 ;;
        esac
        """

    private static let portsDropIn = "/etc/systemd/system/docker.service.d/trivet-ports.conf"

    /// Docker reads the range when it starts, and gives out ports from its beginning: a peer that still has a task's address from
    /// before would soon reach another service there. So each start begins an eighth further on.
    private static let ports = #"""
        [Service]
        ExecStartPre=-/bin/sh -c '\
            range=/proc/sys/net/ipv4/ip_local_port_range; kept=/run/trivet-ports; starts=/var/lib/trivet/docker.starts; \
            [ -e $$kept ] || cat $$range > $$kept; read -r first last < $$kept; \
            read -r n < $$starts; n=$$(((n + 1) %% 8)); echo $$n > $$starts; \
            echo $$((first + n * (last - first) / 8)) $$last > $$range'
        ExecStartPost=-/bin/sh -c 'cat /run/trivet-ports > /proc/sys/net/ipv4/ip_local_port_range'

        """#

    /// The smallest MTU of the private interfaces, if it is less than overlay networks assume. Their packets would be fragmented, and
    /// some networks lose the second fragment.
    private static func shortMTU(in design: Design) -> Int? {
        let all = design.estate.hosts.compactMap { design.facts[$0.name]?.mtu(with: $0.address) }
        return all.min().flatMap { $0 < 1500 ? $0 : nil }
    }

    /// The MTU that each of a stack's networks must name itself, because Debian 12's Docker has no default for it.
    package static func mtuOfStackNetworks(in design: Design) -> Int? {
        design.facts.values.contains { $0.release == "bookworm" } ? shortMTU(in: design) : nil
    }

    /// `log-driver: local` keeps logs small by itself; Docker's default never throws any away.
    private static func settings(mtu: Int?) -> String {
        let options = mtu.map { "\"overlay\": { \"com.docker.network.driver.mtu\": \"\($0)\" }" }
        return """
            {
              "default-address-pools": [{ "base": "172.30.0.0/16", "size": 24 }],\(options.map { "\n  \"default-network-opts\": { \($0) }," } ?? "")
              "log-driver": "local",
              "log-opts": { "max-file": "5", "max-size": "20m" },
              "shutdown-timeout": 60
            }

            """
    }

    package static func clusterStep(in design: Design) -> (any ClusterStep)? { SwarmStep(swarm(of: design.estate)) }

    /// Three managers, five from seven hosts on; the first of the file, so that the choice is stable.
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
            // From three hosts on the agents move what may run twice, and Swarm's verdict is left with what may not.
            heartbeat: (estate.hosts.count < 3 ? 2 : 3) * estate.timeoutFactor
        )
    }
}
