import ArgumentParser
import FoundationEssentials
import Hosts
import Lab

extension Release: ExpressibleByArgument {}

struct LabUpCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "up",
        abstract: "Create a lab, or start its stopped hosts.",
        discussion: """
            With an estate, the lab gets the estate's hosts. Trivet writes a working copy of the estate with the lab's
            addresses to /var/lib/trivet/lab/NAME/estate. Run `trivet apply` in that copy. Without an estate, the hosts
            are named kestrel, merlin, osprey, heron and plover.

            Hosts share this machine's kernel. A host named by --vm is a virtual machine with Debian's own kernel
            instead. It uses KVM where that works, and slow emulation elsewhere.

            EXAMPLES
              trivet lab up                                      use the estate in this directory, or create three hosts
              trivet lab up --estate examples/weather
              trivet lab up --name try --hosts 1 --release bookworm
              trivet lab up --hosts 1 --vm kestrel               rehearse a kernel upgrade
            """
    )

    @Option(help: "Name the lab. Defaults to the estate's name.")
    var name: String?
    @Option(help: "Create this many hosts, from 1 to 5, without an estate.")
    var hosts: Int?
    @Option(
        help: ArgumentHelp(
            """
            Create the hosts of this estate, given as its directory or its trivet.yaml of at most \
            \(InputLimit.estateFile.amount).
            """
        ),
        completion: .file()
    )
    var estate: String?
    @Option(help: "Choose the Debian release: \(Release.allCases.map(\.rawValue).joined(separator: " or ")).")
    var release = Release.trixie
    @Flag(help: "Start from plain Debian, without Docker and the other engines preinstalled.")
    var plain = false
    @Flag(help: "Give each host only a public address and its system disk. An estate with WireGuard implies this.")
    var rented = false
    @Option(help: "Set the size of each host's spare disk, /dev/vdb. Only written data takes up space.")
    var disk = "8G"
    @Option(
        help: ArgumentHelp("Set the MTU of the private network. Some clouds use 1450.", valueName: "bytes")
    )
    var mtu: Int?
    @Option(help: ArgumentHelp("Run this host as a virtual machine. Repeat it for more hosts.", valueName: "host"))
    var vm: [String] = []
    @Option(help: ArgumentHelp("Give each virtual machine this much memory.", valueName: "MiB"))
    var vmMemory = 4096

    func validate() throws {
        if let mtu, !(1280...9000).contains(mtu) { throw ValidationError("--mtu takes 1280 to 9000 bytes") }
        if vmMemory < 512 { throw ValidationError("--vm-memory takes MiB, and at least 512") }
        if hosts != nil, estate != nil { throw ValidationError("give either --hosts or --estate") }
    }

    func run() async throws {
        try OwnBinary.requireStaticBuild()
        try Tools.check("up")
        let store = LabStore()
        let around = store.around(FileManager.default.currentDirectoryPath)
        var request = LabRequest(
            name: name ?? around?.name.text,
            source: try source(),
            count: hosts,
            system: BaseSystem(release: release, kind: plain ? .plain : .prepared),
            disk: disk,
            mtu: mtu
        )
        request.isRented = rented
        request.virtualHosts = vm
        request.virtualMemory = vmMemory
        let lab = try await LabUp(store: store, progress: .standardError).run(request)
        try Listing.print(try await lab.status(), as: .text)
        LabOutput.standardError.say("estate: \(LabPaths().estate(lab.name))")
    }

    private func source() throws -> EstateSource? {
        let here = FileManager.default.currentDirectoryPath
        guard let estate else { return hosts == nil ? try EstateSource.nearest(to: here) : nil }
        let path = URL(filePath: estate, relativeTo: URL(filePath: here + "/")).standardized.path
        return try EstateSource(file: path.hasSuffix(".yaml") ? path : "\(path)/\(EstateSource.fileName)")
    }
}
