import Estate
import Planning

/// Installs the process that responds to Caddy's lookups while the agent hangs.
enum EdgeStandIn {
    private static let unitPath = "/etc/systemd/system/trivet-edge-stand-in.service"

    static var resources: [Resource] {
        let watched: [String] = [
            HostPaths.agentSettings, HostPaths.authorityCertificate, HostPaths.certificate, unitPath, HostPaths.binary,
        ]
        return [.file(File(unitPath, SealedText(unit))), .unit(Unit("trivet-edge-stand-in.service", watches: watched))]
    }

    private static let unit = """
        [Unit]
        Description=Trivet's stand-in for Caddy's lookups while the agent hangs
        StartLimitIntervalSec=0

        [Service]
        ExecStart=\(HostPaths.binary) edge-stand-in
        Restart=always
        RestartSec=1
        Environment=MALLOC_ARENA_MAX=1
        # pidfd_getfd needs this capability to borrow the agent's socket.
        CapabilityBoundingSet=CAP_SYS_PTRACE
        NoNewPrivileges=yes
        ProtectHome=yes
        ProtectSystem=full

        [Install]
        WantedBy=multi-user.target

        """
}
