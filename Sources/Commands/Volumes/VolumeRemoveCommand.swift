import ArgumentParser
import Operations

/// `trivet volume remove`
struct VolumeRemoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove",
        abstract: "Move a volume to the trash, from where it can be restored for some days.",
        discussion: """
            What a container uses is never removed. Without a terminal it wants --yes.

            EXAMPLES
              trivet volume remove old_data
              trivet volume remove old_data --yes
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @Option(
        help: ArgumentHelp("Of several with the name, the one on this host.", valueName: "name"),
        completion: .estate(.hosts)
    ) var host: String?
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func run() async throws {
        try await VolumeClient(estate.context(assumeYes: yes)).remove(name, host: host)
    }
}

/// `trivet volume restore`
struct VolumeRestoreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Bring a removed volume back from the trash.",
        discussion: """
            EXAMPLES
              trivet volume restore old_data
              trivet volume restore old_data --removed 2026-11-23T08:40:00Z    of several the one removed then
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @Option(help: ArgumentHelp("When it was removed; the newest else.", valueName: "time")) var removed: String?
    @Option(
        help: ArgumentHelp("Of several with the name, the one on this host.", valueName: "name"),
        completion: .estate(.hosts)
    ) var host: String?

    func run() async throws {
        try await VolumeClient(estate.context()).restore(name, removed: removed, host: host)
    }
}
