import ArgumentParser
import Planning

/// A hidden command that directs users of the former `trivet db upgrade` to `trivet host upgrade`.
struct DbUpgradeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade",
        abstract: "Use `trivet host upgrade`, which upgrades MariaDB with its host.",
        discussion: """
            EXAMPLES
              trivet host upgrade --all
            """,
        shouldDisplay: false
    )

    @OptionGroup var estate: EstateOption
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

    func run() throws {
        throw Failure(
            .invalid,
            "MariaDB is upgraded together with the other packages of its host",
            next: "trivet host upgrade --all"
        )
    }
}
