import Hosts
import Planning

extension MoveContext {
    /// Starts a systemd service that keeps an SSH tunnel to the old server open, so that no firewall has to change.
    ///
    /// - Parameters:
    ///   - unit: the service's name, without `.service`.
    ///   - forwarding: the option for `ssh`, such as `-R 127.0.0.1:9780:127.0.0.1:9741`.
    func openTunnel(_ unit: String, forwarding: String) async throws {
        guard try await !run(Command("systemctl", ["is-active", "-q", unit])).succeeded else { return }
        // `OldServerLinks` recognizes a safe tunnel by the end of the `ExecStart` line.
        let text = """
            [Unit]
            Description=Link to \(request.server)
            StartLimitIntervalSec=0
            [Service]
            Restart=always
            RestartSec=2
            ExecStart=ssh -F \(sshConfiguration) -N -S none -o ExitOnForwardFailure=yes \(forwarding) old
            [Install]
            WantedBy=multi-user.target

            """
        try HostFile.write("\(unitsDirectory)/\(unit).service", Array(text.utf8), owner: nil, group: nil)
        for arguments in [["daemon-reload"], ["enable", "-q", "--now", unit]] {
            try await check(Command("systemctl", arguments), "starting \(unit) failed", next: "journalctl -u \(unit)")
        }
    }

    /// Stops units and deletes their files. It does not reload systemd, because that would lengthen the outage.
    ///
    /// - Parameter units: the full names, such as `trivet-relay-old.socket`. Missing units are skipped.
    func removeUnits(_ units: [String], on side: MoveSide) async throws {
        let script = #"""
            cd "$0"
            for unit; do
                [ -e "$unit" ] || continue
                systemctl stop -q "$unit"
                rm -f ./*.wants/"$unit" "$unit"
            done
            """#
        try await check(
            Command("sh", ["-ec", script, unitsDirectory] + units, timeout: 120),
            on: side,
            "removing \(units.joined(separator: ", ")) from \(title(of: side)) failed"
        )
    }
}
