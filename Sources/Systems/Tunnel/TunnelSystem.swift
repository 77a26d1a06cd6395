import EngineTypes
import Escaping
package import Estate
package import Planning

/// Installs cloudflared on every host. It forwards requests from Cloudflare to the local Caddy, with no inbound port
/// open.
package enum TunnelSystem: System {
    package static let name = SystemName("tunnel")
    package static let unit = "trivet-tunnel.service"
    package static let token = "/etc/trivet/tunnel/token"
    /// The local port on which cloudflared reports its number of connections.
    package static let readyPort = 20241
    package static let held = ["cloudflared"]
    static let user = "trivet-tunnel"
    /// The UID of cloudflared's user. It is fixed because the firewall rules match on it.
    static let userID = 7844
    private static let unitPath = "/etc/systemd/system/\(unit)"

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard let spec = design.estate.edge.cloudflare, !spec.zones.isEmpty else { return [] }
        return [
            .packages(Packages("tunnel-repository", ["ca-certificates"])),
            .repository(
                Repository(
                    "cloudflared",
                    address: "https://pkg.cloudflare.com/cloudflared",
                    suite: "any",
                    key: "https://pkg.cloudflare.com/cloudflare-public-v2.gpg"
                )
            ),
            .packages(Packages("tunnel", ["cloudflared"], held: held)),
            .user(User(user, id: userID)),
            .file(File(unitPath, SealedText(service))),
        ]
    }

    package static func clusterStep(in design: Design) -> (any ClusterStep)? { step(in: design) }

    static func step(in design: Design) -> TunnelStep? {
        guard let spec = design.estate.edge.cloudflare, let api = design.services.cloudflare else { return nil }
        let estate = design.estate
        var goal = TunnelGoal(
            estate: estate.name,
            account: spec.account,
            zones: spec.zones,
            names: spec.published(estate.routeNames.filter { !estate.edge.internalNames.contains($0) }),
            protected: spec.protected,
            network: spec.network ? estate.network.privateRange?.description : nil,
            port: estate.edge.port,
            hosts: estate.hosts.map(\.name),
            only: design.namesOfSingleStack,
            takesOver: design.takesOver,
            secrets: design.certificates.tunnel
        )
        if !estate.privatePorts.isEmpty { goal.privatePortsNetwork = "\(estate.network.service)/32" }
        goal.adoptedNames = estate.adoptedNames
        return TunnelStep(goal: goal, api: CloudflareTunnelClient(client: api))
    }

    /// Returns the connector's token file and unit. ``TunnelStep`` installs them, because the token contains the tunnel
    /// ID that Cloudflare assigns.
    static func connector(token secret: Secret) -> [Resource] {
        [
            .file(File(token, SealedText(secret: "token of the tunnel", secret), mode: "0600")),
            .unit(Unit(unit, watches: [token, unitPath])),
        ]
    }

    /// A script that raises the socket buffer limits for better QUIC throughput, unless they are already higher. The
    /// tunnel also works without it.
    private static let buffers =
        "for i in r w; do f=/proc/sys/net/core/$${i}mem_max; [ $$(cat $$f) -ge 7500000 ] || echo 7500000 > $$f; done"

    private static let service = """
        [Unit]
        Description=Cloudflare's connector
        After=network-online.target caddy.service
        Wants=network-online.target
        StartLimitIntervalSec=0

        [Service]
        Type=exec
        User=\(user)
        LoadCredential=token:\(token)
        ExecStartPre=-+/bin/sh -c \(Quote.shell(buffers))
        ExecStart=/usr/bin/cloudflared tunnel --no-autoupdate --metrics 127.0.0.1:\(readyPort) \
        --management-diagnostics=false --grace-period 20s run --token-file %d/token
        Restart=always
        RestartSec=5
        TimeoutStopSec=30
        NoNewPrivileges=yes
        CapabilityBoundingSet=
        ProtectSystem=strict
        ProtectHome=yes
        PrivateTmp=yes
        PrivateDevices=yes
        RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_UNIX
        SystemCallFilter=@system-service
        LimitNOFILE=65536

        [Install]
        WantedBy=multi-user.target

        """
}
