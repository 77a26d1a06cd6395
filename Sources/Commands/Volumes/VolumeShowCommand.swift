import ArgumentParser
import Estate
import Operations
import Systems

struct VolumeShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Show the details of a volume.",
        discussion: """
            EXAMPLES
              trivet volume show site_pages
              trivet volume show site_pages --format json
            """,
        aliases: ["inspect"]
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @OptionGroup var place: VolumeHostOption
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let volume = try await VolumeClient(estate.context()).find(name, host: place.host)
        try Listing.print(volume, as: format, text: Listing.table(Self.rows(volume)))
    }

    static func rows(_ volume: VolumeStatus) -> [[String]] {
        var rows = [
            ["volume", volume.name],
            ["path", "\(VolumeConfig.root)/volumes/\(volume.name) on " + (volume.host ?? "every host")],
            ["size", VolumeText.size(volume.size)],
            ["growth", VolumeText.growth(volume.growth)],
            ["quota", VolumeText.quota(volume)],
            ["writers", volume.exclusive ? "one host at a time" : "any number of hosts"],
            ["held by", volume.holders.isEmpty ? "no host" : volume.holders.joined(separator: ", ")],
        ]
        rows += volume.users.map { user in
            ["used by", "\(user.container) on \(user.host)" + (user.isRunning ? "" : ", stopped")]
        }
        if let rota = volume.snapshots {
            rows.append(["snapshots", "every \(Age.text(rota.every)), the newest \(rota.keep) are kept"])
        }
        if let problem = volume.problem { rows.append(["problem", problem]) }
        return rows
    }
}
