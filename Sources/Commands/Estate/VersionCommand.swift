import ArgumentParser
import Hosts
import Planning

struct VersionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "version",
        abstract: "Show the version, commit, processor and stored format of this program.",
        discussion: """
            The output also lists the processors of the hosts that this installation can manage. The command needs no
            estate. `trivet status` warns if a host runs another version.

            EXAMPLES
              trivet version
              trivet version --format json | jq -r .version
            """
    )

    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() throws {
        let report = VersionReport()
        try Listing.print(report, as: format, text: report.text)
    }
}

/// The output of `trivet version`.
struct VersionReport: Codable {
    var version = TrivetVersion.current.number
    var commit = TrivetVersion.current.commit
    var processor = Processor.own
    var storedFormat = Program.currentFormat
    var hostProcessors = HostPrograms.installed.processors

    var text: String {
        """
        Version:          \(version)
        Commit:           \(commit ?? "unknown")
        Processor:        \(processor)
        Stored format:    \(storedFormat)
        Host processors:  \(hostProcessors.map(\.rawValue).joined(separator: ", "))
        """
    }
}
