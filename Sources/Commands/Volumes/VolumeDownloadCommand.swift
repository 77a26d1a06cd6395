import ArgumentParser
import Operations

struct VolumeDownloadCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "download",
        abstract: "Copy a file or directory out of a volume, while its service runs.",
        discussion: """
            If the destination is a directory, the copy is placed inside it. Trivet asks before it replaces files. The
            size is limited only by the free space on this machine.

            The files belong to you. Links that could lead out of the copy are left out with a warning.

            EXAMPLES
              trivet volume download site_pages index.html
              trivet volume download site_pages images ./old-images
              trivet volume download site_pages .      copy the whole volume
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @Argument(help: "The file or directory, relative to the top of the volume.") var path: String
    @Argument(help: "The destination on this machine.", completion: .file()) var destination: String = "."
    @OptionGroup var place: VolumeHostOption
    @Flag(name: [.customShort("y"), .long], help: "Replace existing files without asking.") var yes = false

    func run() async throws {
        try await VolumeFileCopy(estate.context(assumeYes: yes), volume: name, host: place.host).download(
            path,
            to: destination
        )
    }
}
