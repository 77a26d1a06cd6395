package import Planning

/// `nft` lists rules in a normalised form, so drift is detected by comparing with the listing saved right after
/// loading.
extension Firewall: HostResource {
    package static let unit = "trivet-firewall.service"
    private static let unitPath = "/etc/systemd/system/\(unit)"
    private static let loaded = "/var/lib/trivet/firewall.loaded"
    private static let nft = "/usr/sbin/nft"

    package func observe() async throws -> Observed {
        let listed = try await list()
        return Observed(saved: HostFile.text(Self.path), live: listed != nil && listed == HostFile.text(Self.loaded))
    }

    /// Loads the rules provisionally. They are not saved until ``settle(keeping:)``, so a reboot restores the previous
    /// rules.
    package func apply(_ change: Change, report: @escaping Reporter) async throws {
        let check = Command(Self.nft, ["--check", "-f", "-"], input: trial.script(ruleset))
        try await Shell.check(check, what: "nftables refuses the new firewall rules")
        try await trial.begin(ruleset, replacing: try await list())
    }

    /// Saves the provisionally loaded rules, or restores the previous ones if `isKept` is false.
    func settle(keeping isKept: Bool) async throws {
        guard isKept else { return try await trial.restore() }
        try await trial.keep()
        try HostFile.write(Self.path, Array(ruleset.utf8))
        try HostFile.write(Self.unitPath, Array(unitText.utf8))
        try await Systemd.enableAndReload(Self.unit)
        try HostFile.write(Self.loaded, Array((try await list() ?? "").utf8))
    }

    static func retire(_ table: String) async throws {
        _ = try await Shell.run(Command("systemctl", ["disable", "-q", unit]))
        _ = try await Shell.run(Command(nft, ["delete", "table"] + table.split(separator: " ").map(String.init)))
        for path in [unitPath, path, loaded] { try HostFile.remove(path) }
    }

    private var trial: FirewallTrial { FirewallTrial(table: table, nft: Self.nft) }

    private func list() async throws -> String? {
        guard HostFile.exists(Self.nft) else { return nil }
        let result = try await Shell.run(
            Command(Self.nft, ["-s", "list", "table"] + table.split(separator: " ").map(String.init))
        )
        return result.succeeded ? Self.withoutCountedAddresses(result.output) : nil
    }

    /// Removes the elements of dynamic sets from a listing. They change with every connection, and are no drift.
    static func withoutCountedAddresses(_ listing: String) -> String {
        let counted = listing.matches(of: /flags dynamic[^{}]*?(\n\t+elements = \{[^}]*\})/).map(\.1)
        let starts: [String.Index] = [listing.startIndex] + counted.map(\.endIndex)
        return zip(starts, counted.map(\.startIndex) + [listing.endIndex]).map { listing[$0..<$1] }.joined()
    }

    private var unitText: String {
        """
        [Unit]
        Description=Trivet's firewall
        DefaultDependencies=no
        Wants=network-pre.target
        # Debian's own begins by flushing all rules.
        After=nftables.service
        PartOf=nftables.service
        Before=network-pre.target shutdown.target
        Conflicts=shutdown.target

        [Service]
        Type=oneshot
        RemainAfterExit=yes
        # One transaction, in place of whatever stands in the table.
        ExecStart=/bin/sh -c 'printf "table \(table)\\ndelete table \(table)\\n" | cat - \(Self.path) | \(Self.nft) -f -'

        [Install]
        WantedBy=sysinit.target

        """
    }
}
