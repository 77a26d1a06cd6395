import ArgumentParser
import Lab

struct LabStatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show the state and addresses of lab hosts.",
        discussion: """
            EXAMPLES
              trivet lab status
              trivet lab status --name weather-watch --format json
            """
    )

    @Option(help: "Show only this lab.")
    var name: String?
    @Option(help: "Choose the output format.")
    var format = OutputFormat.text

    func run() async throws {
        try Tools.check("status")
        let store = LabStore()
        let labs = try name.map { [try store.choose($0, near: "/")] } ?? store.all()
        var hosts: [LabHostStatus] = []
        for lab in labs { hosts += try await lab.status() }
        try Listing.print(hosts, as: format)
    }
}
