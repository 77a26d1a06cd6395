import ArgumentParser
import DataStores
import Operations

struct VolumeReplaceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace",
        abstract: "Replace a volume with another one.",
        discussion: """
            Use this command to switch to a copy that `trivet restore` made. Services that use the volume stop for a few
            seconds. The previous volume is kept under a timestamped name. To undo the change, run the command again
            with that name.

            EXAMPLES
              trivet volume replace site_pages site_pages_2026_12_15
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @Argument(help: "The replacement volume.") var other: String
    @Option(
        help: ArgumentHelp("Select the volume on this host, if several hosts have one.", valueName: "name"),
        completion: .estate(.hosts)
    ) var host: String?
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
    @Option(
        help: ArgumentHelp("Wait at most this long for each service to stop and to start again.", valueName: "seconds")
    )
    var timeout = 300

    func run() async throws {
        try await DataReplacer(
            estate.context(assumeYes: yes),
            store: VolumeStore(),
            name: name,
            other: other,
            host: host
        ).confirmAndRun(timeout: .seconds(timeout))
    }
}
