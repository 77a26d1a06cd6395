import ArgumentParser
import Operations

/// `trivet host wipe`
struct HostWipeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "wipe",
        abstract: "Make a disk of a host empty, so that Ceph may have it. What is on it is lost.",
        discussion: """
            Shows what is on the disk and asks for its serial number. Only a disk that the estate file gives to Ceph is
            wiped, and none that is mounted or holds a part of the living Ceph.

            EXAMPLES
              trivet host wipe kestrel /dev/disk/by-id/nvme-KX_5121
              trivet host wipe kestrel /dev/disk/by-id/nvme-KX_5121 --serial KX5121
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The host's name in the estate file.", completion: .estate(.hosts)) var name: String
    @Argument(help: "The disk, as the estate file calls it.") var disk: String
    @Option(help: "The disk's serial number, in place of being asked.") var serial: String?

    func run() async throws {
        try await DiskWiper(estate.context(), name: name, disk: disk, serial: serial).run()
    }
}
