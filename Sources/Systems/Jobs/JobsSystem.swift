package import Estate
import FoundationEssentials
package import Planning

/// Jobs by the clock. Every agent knows them, and the one beside the Swarm's leader starts them.
package enum JobsSystem: System {
    package static let name = SystemName("jobs")
    package static let path = "/etc/trivet/jobs.json"

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard !design.estate.jobs.isEmpty else { return [] }
        let encoder = StatusCoding.encoder()
        encoder.outputFormatting.insert(.prettyPrinted)
        // Texts and numbers always encode.
        let text = String(decoding: (try? encoder.encode(design.estate.jobs)) ?? Data(), as: UTF8.self)
        return [.file(File(path, SealedText(text + "\n")))]
    }
}
