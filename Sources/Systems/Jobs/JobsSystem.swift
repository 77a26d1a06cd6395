package import Estate
import FoundationEssentials
package import Planning

/// Installs the list of scheduled jobs on every host. The agent on the Swarm leader starts them.
package enum JobsSystem: System {
    package static let name = SystemName("jobs")
    package static let path = "/etc/trivet/jobs.json"

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard !design.estate.jobs.isEmpty else { return [] }
        let encoder = StatusCoding.encoder()
        encoder.outputFormatting.insert(.prettyPrinted)
        let text = encoder.text(design.estate.jobs)
        return [.file(File(path, SealedText(text + "\n")))]
    }
}
