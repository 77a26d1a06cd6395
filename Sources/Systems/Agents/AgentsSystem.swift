import Escaping
package import Estate
import FoundationEssentials
package import Planning

/// Installs and configures Trivet's agent on every host.
package enum AgentsSystem: System {
    package static let name = SystemName("agent")
    private static let unitPath = "/etc/systemd/system/trivet-agent.service"

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        let trust: [Resource] = [
            .directory(Directory("/etc/trivet/tls", mode: "0700")),
            .file(File(HostPaths.authorityCertificate, SealedText(design.certificates.authority))),
        ]
        var watched = [
            HostPaths.agentSettings, HostPaths.authorityCertificate, HostPaths.certificate, unitPath, HostPaths.binary,
        ]
        // The agent reads the key that signs logins only when it starts.
        if ConsoleSystem.signsLogins(in: design.estate) { watched.append(ConsoleSystem.key) }
        let agent: [Resource] = [
            .file(
                File(
                    HostPaths.agentSettings,
                    SealedText(
                        settings(for: host, of: design.estate, facts: design.facts[host.name], HostRecords(design))
                    )
                )
            ),
            .file(File(unitPath, SealedText(unit(factor: design.estate.timeoutFactor, zone: design.estate.timezone)))),
            // Restart one host at a time, because Caddy cannot look up tasks while its agent is starting.
            .unit(
                Unit(
                    "trivet-agent.service",
                    watches: watched,
                    rejoined: Command("systemctl", ["is-active", "trivet-agent"])
                )
            ),
        ]
        return trust + certificate(on: host, in: design) + agent + EdgeStandIn.resources
    }

    package static func certificate(for host: Host, in estate: Estate) -> CertificateRequest? {
        CertificateRequest(
            names: [AgentSettings.Peer(name: host.name, address: host.address).certifiedName],
            addresses: [host.address],
            path: HostPaths.certificate,
            keyPath: HostPaths.privateKey
        )
    }

    package static func scrapeTargets(in estate: Estate) -> [ScrapeTarget] {
        [ScrapeTarget(name: "trivet", port: MonitoringSystem.metricsPort, hosts: estate.hosts, isFrequent: true)]
    }

    static func settings(for host: Host, of estate: Estate, facts: Facts? = nil, _ records: HostRecords? = nil)
        -> String
    {
        let peers = estate.hosts.filter { $0.name != host.name }
        let wayIn = IngressSettings(estate)
        var settings = AgentSettings(
            estate: estate.name,
            host: host.name,
            address: host.address,
            peers: peers.map { AgentSettings.Peer(name: $0.name, address: $0.address) },
            edgePort: estate.edge.port,
            wayIn: wayIn.isPublic || wayIn.isSecure ? wayIn : nil,
            alertmanagers: estate.monitoring == nil ? nil : MonitoringSystem.alertmanagers(of: estate).map(\.address),
            prometheuses: estate.monitoring == nil ? nil : MonitoringSystem.prometheuses(of: estate).map(\.address),
            console: ConsoleSystem.address(in: estate),
            upgradeWindow: estate.upgradeHosts
        )
        settings.plottedWatches = estate.metricWatches.isEmpty ? nil : estate.metricWatches
        settings.hasUpdates = estate.hasUpdates ? true : nil
        settings.takesReleases = estate.stacks.contains(where: \.takesReleases) ? true : nil
        settings.hasMesh = estate.network.isMesh ? true : nil
        settings.hostRecords = records
        settings.registry = estate.registry?.server
        settings.rebalance = estate.rebalance
        settings.timeoutFactor = estate.timeoutFactor == 1 ? nil : estate.timeoutFactor
        if let ports = facts?.otherSSHPorts, !ports.isEmpty { settings.otherSSHPorts = ports }
        return JSONEncoder.fileText(settings)
    }

    /// A file that lists the agent's recent stops. Each line has the Unix time and systemd's `SERVICE_RESULT`.
    package static let stopsPath = "/run/trivet/agent.stops"

    private static let noteStop =
        #"{ tail -n 19 $$0; echo "$$(date +%%s) $$SERVICE_RESULT"; } > $$0.new 2> /dev/null; mv $$0.new $$0"#

    private static func unit(factor: Int, zone: String?) -> String {
        """
        [Unit]
        Description=Trivet agent
        After=network-online.target
        Wants=network-online.target
        StartLimitIntervalSec=0

        [Service]
        Type=notify
        ExecStart=\(HostPaths.binary) agent
        ExecStopPost=-/bin/sh -c \(Quote.shell(noteStop)) \(stopsPath)
        Restart=always
        RestartSec=1
        WatchdogSec=\(30 * factor)
        # Its answers to Caddy wait there while it restarts.
        FileDescriptorStoreMax=1
        LimitNOFILE=65536
        TimeoutStartSec=\(90 * factor)
        TimeoutStopSec=\(5 * factor)
        KillMode=mixed
        Environment=MALLOC_ARENA_MAX=2 LC_ALL=C.UTF-8 LANGUAGE=\(zone.map { " TZ=:\($0)" } ?? "")
        RuntimeDirectory=trivet
        RuntimeDirectoryPreserve=yes
        StateDirectory=trivet
        NoNewPrivileges=yes
        ProtectHome=yes
        ProtectKernelTunables=yes
        ProtectKernelModules=yes
        RestrictSUIDSGID=yes
        LockPersonality=yes

        [Install]
        WantedBy=multi-user.target

        """
    }
}
