import ArgumentParser
import Operations

struct VolumeRemoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove",
        abstract: "Move a volume to the trash.",
        discussion: """
            The command is refused while a container refers to the volume, even a stopped one. You can undo it with
            `trivet volume restore` for the period set by `storage.keep_removed`. Without a terminal, add --yes.

            EXAMPLES
              trivet volume remove old_data
              trivet volume remove old_data --yes
            """,
        aliases: ["rm"]
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @OptionGroup var place: VolumeHostOption
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

    func run() async throws {
        try await VolumeClient(estate.context(assumeYes: yes)).remove(name, host: place.host)
    }
}

struct VolumeRestoreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Restore a removed volume from the trash.",
        discussion: """
            Removed volumes stay in the trash for the period set by `storage.keep_removed`. To restore from a backup,
            use `trivet restore`.

            EXAMPLES
              trivet volume restore old_data
              trivet volume restore old_data --removed 2026-11-23T08:40:00Z    choose among several removed volumes of this name
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @Option(
        help: ArgumentHelp(
            "Restore the volume that was removed at this time. Defaults to the latest.",
            valueName: "time"
        )
    ) var removed: String?
    @OptionGroup var place: VolumeHostOption

    func run() async throws {
        try await VolumeClient(estate.context()).restore(name, removed: removed, host: place.host)
    }
}
