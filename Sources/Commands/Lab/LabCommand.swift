package import ArgumentParser

/// The parent of the `trivet lab` commands, which run Debian test hosts inside this machine.
package struct LabCommand: AsyncParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "lab",
        abstract: "Run test hosts inside this machine, to try Trivet and rehearse failures.",
        discussion: """
            Each host is a separate Debian system with its own systemd, addresses, SSH server and disk. You can power it
            off and disconnect it from its networks. All lab commands need root.

            EXAMPLES
              trivet lab up                      start the hosts of the current estate
              trivet lab up --hosts 1 --plain    start one host with plain Debian
              trivet lab status
              trivet lab shell kestrel           open a shell on a host
              trivet lab kill merlin             simulate a power failure
              trivet lab start merlin
              trivet lab cut osprey              disconnect the private network
              trivet lab heal osprey
              trivet lab down                    delete the lab
            """,
        subcommands: [
            LabUpCommand.self, LabDownCommand.self, LabStatusCommand.self, LabKillCommand.self, LabStartCommand.self,
            LabCutCommand.self, LabHealCommand.self, LabShellCommand.self,
        ]
    )

    package init() {}
}
