internal import Estate
package import Planning

/// Elections that are called, and not waited for. See docs/design/failover.md.
package enum SwarmLead {
    private static let file = ShellFile(PackageResources.lead_sh)
    private static let path = "/etc/trivet/leave-lead"

    /// However Docker is stopped, by a reboot, an upgrade or by hand, it hands the lead over first.
    static let resources: [Resource] = [
        .file(File(path, SealedText(file.script("leave") + "\n"))),
        .file(
            File(
                "/etc/systemd/system/docker.service.d/trivet-lead.conf",
                SealedText("[Service]\nExecStop=-/bin/sh \(path)\n")
            )
        ),
    ]

    /// Prints the ID that ``elect(_:id:)`` needs, while there is a leader.
    package static func identify(_ address: String) -> Command {
        file.call("identify", ["\(address):2377"], shell: ["sh"], timeout: 10)
    }

    package static func elect(_ address: String, id: String) -> Command {
        file.call("elect", ["\(address):2377", id], shell: ["sh"], timeout: 5)
    }
}
