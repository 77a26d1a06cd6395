import ArgumentParser
import Operations

/// `trivet backup init`
struct BackupInitCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init",
        abstract: "Give the hosts a login where backups lie, and make the repository there.",
        discussion: """
            Once, after `backup:` was written in the estate file; it may be run again. With `sftp:` your own login puts two keys
            into `authorized_keys` there: that of the hosts and that of the recovery sheet. With `append_only: true` the hosts'
            key opens nothing there but rclone, which lets them add and read.

            EXAMPLES
              trivet backup init
            """
    )

    @OptionGroup var estate: EstateOption
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func run() async throws {
        try await BackupSetup(estate.context(assumeYes: yes)).run()
    }
}
