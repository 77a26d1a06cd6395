import ArgumentParser
import Lab

struct LabStartCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "start",
        abstract: "Power hosts on, with all networks connected.",
        discussion: """
            --fresh replaces the host with a new machine, which has plain Debian, a new SSH key and an empty disk.
            --new-disk keeps the machine and replaces only its data disk. Both options require the host to be off, and
            the replaced data is lost.

            EXAMPLES
              trivet lab start merlin
              trivet lab start --all
              trivet lab start merlin --fresh
            """
    )

    @OptionGroup var options: LabOptions
    @OptionGroup var choice: LabHostArguments
    @Flag(help: "Replace the hosts with new machines.") var fresh = false
    @Flag(help: "Replace the hosts' data disks with empty ones.") var newDisk = false

    func validate() throws {
        if fresh, newDisk { throw ValidationError("--fresh already includes a new disk: remove --new-disk") }
    }

    func run() async throws {
        try Tools.check("start")
        let lab = try options.lab()
        let power = options.power(lab)
        let hosts = try choice.hosts(of: lab)
        if fresh || newDisk { try await power.renew(hosts, fresh ? .machine : .disk) }
        try await power.start(hosts)
    }
}
