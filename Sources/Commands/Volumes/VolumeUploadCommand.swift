import ArgumentParser
import Operations

struct VolumeUploadCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "upload",
        abstract: "Copy a file or directory into a volume, while its service runs.",
        discussion: """
            If the destination is a directory, the copy is placed inside it. Trivet asks before it replaces files, and
            the service never sees a partly written file. The size is limited only by the volume's free space.

            A replaced file keeps its owner and mode. New files belong to the owner of their directory.

            EXAMPLES
              trivet volume upload site_pages robots.txt
              trivet volume upload site_pages logo.png images/ --owner 33:33
              trivet volume upload site_pages public/.      copy a directory's contents
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @Argument(help: "The file or directory on this machine.", completion: .file()) var source: String
    @Argument(help: "The destination, relative to the top of the volume.") var path: String = "."
    @Option(help: ArgumentHelp("Give the files to this numeric owner, as UID or UID:GID.", valueName: "id"))
    var owner: String?
    @OptionGroup var place: VolumeHostOption
    @Flag(name: [.customShort("y"), .long], help: "Replace existing files without asking.") var yes = false

    func run() async throws {
        try await VolumeFileCopy(estate.context(assumeYes: yes), volume: name, host: place.host)
            .upload(source, to: path, owner: owner)
    }
}
