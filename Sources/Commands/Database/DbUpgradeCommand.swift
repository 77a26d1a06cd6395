import ArgumentParser
import Planning

/// `trivet db upgrade`, which the first versions had.
struct DbUpgradeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade",
        abstract: "MariaDB is upgraded with its host: trivet host upgrade.",
        discussion: """
            EXAMPLES
              trivet host upgrade --all
            """,
        shouldDisplay: false
    )

    @OptionGroup var estate: EstateOption
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func run() throws {
        throw Failure(
            .invalid,
            "MariaDB is upgraded together with the other packages of its host",
            next: "trivet host upgrade --all"
        )
    }
}
