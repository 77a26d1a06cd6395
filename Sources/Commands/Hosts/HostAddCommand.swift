import ArgumentParser
import Operations

struct HostAddCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "add",
        abstract: "Inspect new servers, and add them to trivet.yaml.",
        discussion: """
            The command pins the servers' SSH host keys, and chooses their names, disks and network as `trivet init`
            does. It keeps the file's comments, and changes nothing on the servers. `trivet apply` then sets them up.

            With the third host, the volumes move to Ceph, and the databases get replicas.

            EXAMPLES
              trivet host add root@203.0.113.12 root@203.0.113.13
              trivet apply
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The servers' SSH logins, as `[user@]host[:port]`.") var logins: [String]
    @Flag(name: [.customShort("y"), .long], help: "Pin the servers' SSH host keys without asking.") var yes = false

    func run() async throws { try await HostAddition(estate.context(assumeYes: yes)).add(logins) }
}
