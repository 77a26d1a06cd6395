import AgentAPI
import ArgumentParser
import Operations
import Planning
import Systems

struct VolumeSnapshotCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "snapshot",
        abstract: "Create or remove a snapshot of a volume.",
        discussion: """
            Snapshots need CephFS, and use no space until files change. They appear in the volume's `.snap` directory on
            every host.

            EXAMPLES
              trivet volume snapshot site_pages
              trivet volume snapshot site_pages --as before-upgrade
              trivet volume snapshot site_pages --remove before-upgrade
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @Option(name: .customLong("as"), help: ArgumentHelp("Give the snapshot this name.", valueName: "name"))
    var snapshot: String?
    @Option(help: ArgumentHelp("Remove this snapshot instead of creating one.", valueName: "name")) var remove: String?

    func run() async throws {
        guard snapshot == nil || remove == nil else {
            throw Failure(.invalid, "--as cannot be combined with --remove")
        }
        let client = try VolumeClient(estate.context())
        let volume = try await client.find(name, host: nil)
        var request = VolumeRequest(volume: name, who: client.dialogue.operatorName)
        request.snapshot = remove ?? snapshot
        request.isRemoval = remove != nil
        let reply = try await client.submit(VolumesAPI.snapshot, request, on: volume.host)
        let made = reply.snapshots?.first ?? ""
        let scope: String = VolumePast.isOfAllVolumes(made) ? " of all volumes" : ""
        Terminal.say(
            remove == nil
                ? "created the snapshot \(made) in \(reply.path ?? "")" : "removed the snapshot \(made)\(scope)"
        )
    }
}

struct VolumeSnapshotsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "snapshots",
        abstract: "List a volume's snapshots and their paths.",
        discussion: """
            Those that start with `auto-` are made every 15 minutes. `trivet restore --at` reads them.

            EXAMPLES
              trivet volume snapshots site_pages
              trivet volume snapshots site_pages --format json
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    struct Row: Listable, Decodable {
        var name: String
        var path: String
        static let columns = ["SNAPSHOT", "PATH ON EVERY HOST"]
        var cells: [String] { [name, path] }
    }

    func run() async throws {
        let client = try VolumeClient(estate.context())
        let reply = try await client.snapshots(of: name)
        let own: [Row] = (reply.snapshots ?? []).map { Row(name: $0, path: "\(reply.path ?? "")/\($0)") }
        let automatic = try await client.past().snapshots.filter { $0.isAutomatic && $0.volumes.contains(name) }
        let rows: [Row] =
            own
            + automatic.map {
                Row(name: $0.name, path: "\(VolumeConfig.root)/\(VolumePast.path(of: name, in: $0.name))")
            }
        try Listing.print(rows, as: format)
    }
}
