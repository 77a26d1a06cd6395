import ArgumentParser
import Operations

/// `trivet volume copy`
struct VolumeCopyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "copy",
        abstract: "Copy files into a volume: from here, from another machine, from a Docker volume.",
        discussion: """
            Owners, modes, times, links, access lists and extended attributes stay as they are. What is there and equal is
            not sent again, so a copy that was interrupted goes on where it stopped. At the end all contents are compared
            by checksum. Files that only the volume has stay, unless you add --exact. While it runs no container gets the volume; one that
            containers use is refused. A volume that the estate has and no host yet is made.

            EXAMPLES
              trivet volume copy site_pages --from ./pages
              trivet volume copy site_pages --from ada@old.example:/srv/pages
              trivet volume copy site_pages --from kestrel:/srv/old/pages
              trivet volume copy site_pages --from-volume kestrel:old_pages
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @Option(help: ArgumentHelp("A directory here, or HOST:PATH by SSH.", valueName: "source")) var from: String?
    @Option(help: ArgumentHelp("A volume of Docker's own, as HOST:NAME.", valueName: "source")) var fromVolume: String?
    @Option(
        help: ArgumentHelp("Of several with the name, the one on this host.", valueName: "name"),
        completion: .estate(.hosts)
    ) var host: String?
    @Flag(help: "Also delete the files that only the volume has.") var exact = false
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func run() async throws {
        try await VolumeCopy(
            estate.context(assumeYes: yes),
            name: name,
            from: from,
            fromVolume: fromVolume,
            host: host,
            isExact: exact
        ).run()
    }
}
