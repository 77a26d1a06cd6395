import ArgumentParser
import Estate
import FoundationEssentials
import Operations
import Systems

struct VolumeListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List volumes with their hosts, sizes and containers.",
        discussion: """
            EXAMPLES
              trivet volume list
              trivet volume list --removed        list the volumes in the trash
              trivet volume list --format json
            """,
        aliases: ["ls"]
    )

    @OptionGroup var estate: EstateOption
    @Flag(help: "List the volumes in the trash instead.") var removed = false
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let all = try await VolumeClient(estate.context()).all()
        if removed {
            try Listing.print(all.removed, as: format)
        } else {
            try Listing.print(all.volumes, as: format)
        }
        if format == .text { Self.explain(all) }
        TerminalDialogue().reportUnresponsive(all.missing)
    }

    private static func explain(_ all: EstateVolumes) {
        guard all.engine == .directory, !all.volumes.isEmpty else { return }
        Terminal.say(
            "\nThese volumes are local directories on their hosts. They do not follow a service, and quotas are not enforced."
        )
    }
}

extension VolumeStatus: Listable {
    static let columns = ["VOLUME", "HOST", "SIZE", "GROWTH", "QUOTA", "USED BY"]

    var cells: [String] {
        let running = users.filter(\.isRunning).map { "\($0.host): \(ContainerStatus.short($0.container))" }
        return [
            name, host ?? (holders.isEmpty ? "-" : holders.joined(separator: ", ")), VolumeText.size(size),
            VolumeText.growth(growth), VolumeText.quota(self),
            problem ?? (running.isEmpty ? "-" : running.joined(separator: ", ")),
        ]
    }
}

extension RemovedVolume: Listable {
    static let columns = ["VOLUME", "HOST", "REMOVED", "PURGED AFTER"]
    var cells: [String] { [name, host ?? "-", removed.ISO8601Format(), purged.ISO8601Format()] }
}

/// Formats a volume's size, growth and quota.
enum VolumeText {
    static func size(_ bytes: Int?) -> String { bytes.map(ByteCount.text) ?? "-" }

    static func growth(_ bytes: Int?) -> String {
        guard let bytes else { return "-" }
        return (bytes < 0 ? "-" : "+") + ByteCount.text(Int(bytes.magnitude)) + " a day"
    }

    static func quota(_ volume: VolumeStatus) -> String {
        guard let quota = volume.quota else { return "-" }
        return ByteCount.text(quota) + (volume.enforced ? "" : ", not enforced")
    }
}
