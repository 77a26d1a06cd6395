import ArgumentParser
import DataStores
import Operations

/// `trivet volume replace`
struct VolumeReplaceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace",
        abstract: "Put another volume in the place of one.",
        discussion: """
            Such as one that `trivet restore` made. What was there stays under a name with the time: the same command with that
            name undoes it. Services that use the volume are stopped meanwhile, which takes seconds.

            EXAMPLES
              trivet volume replace site_pages site_pages_2026_12_15
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @Argument(help: "The one that gets its name.") var other: String
    @Option(
        help: ArgumentHelp("Of several with the name, the one on this host.", valueName: "name"),
        completion: .estate(.hosts)
    ) var host: String?
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false
    @Option(help: ArgumentHelp("Timeout for each service to stop and to run again.", valueName: "seconds"))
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
