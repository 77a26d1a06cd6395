import ArgumentParser
import Operations

struct VolumeCopyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "copy",
        abstract: "Copy files into a volume from this machine, another machine or a Docker volume.",
        discussion: """
            The copy preserves owners, modes, times, links, ACLs and extended attributes. Unchanged files are skipped,
            so an interrupted copy continues where it stopped. At the end Trivet verifies all contents by checksum.

            Files that exist only in the volume are kept. The volume's root also keeps its owner and mode, unless the
            volume is new and empty. With --exact the volume becomes identical to the source. No file is replaced or deleted
            until all new files have arrived. The size is limited only by the volume's free space.

            The copy is refused while a container uses the volume, and no container can mount it during the copy. A
            volume that the estate defines is created if it does not exist yet. Both ends need rsync, which `trivet
            apply` installs on hosts. To add files while the service runs, use `trivet volume upload`.

            EXAMPLES
              trivet volume copy site_pages --from ./pages
              trivet volume copy site_pages --from ada@old.example:/srv/pages
              trivet volume copy site_pages --from kestrel:/srv/old/pages
              trivet volume copy site_pages --from-volume kestrel:old_pages
            """,
        aliases: ["cp"]
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The volume, such as site_pages.", completion: .estate(.volumes)) var name: String
    @Option(help: ArgumentHelp("Copy from a local directory, or from HOST:PATH over SSH.", valueName: "source"))
    var from: String?
    @Option(help: ArgumentHelp("Copy from a plain Docker volume, given as HOST:NAME.", valueName: "source"))
    var fromVolume: String?
    @OptionGroup var place: VolumeHostOption
    @Flag(help: "Also delete the files that only the volume has.") var exact = false
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

    func run() async throws {
        try await VolumeCopy(
            estate.context(assumeYes: yes),
            name: name,
            from: from,
            fromVolume: fromVolume,
            host: place.host,
            isExact: exact
        ).run()
    }
}
