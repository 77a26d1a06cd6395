import ArgumentParser
import Operations
import Planning

struct RestoreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Restore a stack, database, table, volume or file from a backup or snapshot.",
        discussion: """
            By default the restored copy gets a new name that includes the backup's date. Use --as to choose the name.
            If the original no longer exists, the copy can take its name.

            With --replace the copy replaces the current data, which is kept under a timestamped name.

            The name of a stack restores its volumes, databases and dumps to one moment. The stack is stopped only
            while they are swapped. Write stack/NAME if a database or volume has the same name.

            A volume that you have removed may still be in the trash, from which `trivet volume restore` takes it.

            EXAMPLES
              trivet restore stack/wiki --replace           return a whole application to its newest backup
              trivet restore stack/wiki --undo              put back the data that this has replaced
              trivet restore forum                          restore the newest backup, as forum_2026_12_20
              trivet restore forum --at "2026-12-20 14:03"  restore the database to a point in time
              trivet restore forum --table posts --replace  replace one table
              trivet restore site_pages --at 2026-12-16     restore a volume as it was on that day
              trivet restore site_pages/wxsim/latest.csv    restore one file into its volume
              trivet restore /srv/wiki --replace            put back a host path that a stack writes to
              trivet restore dump/wiki_db --replace         load the dump of a stack's own database
              trivet restore --all                          restore everything that is missing, after `trivet recover`
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(
        help: "A stack, a database, a volume, a path on a volume, or a host path.",
        completion: .estate(.stacks, .databases, .volumes)
    ) var what: String?
    @Option(
        help: ArgumentHelp(
            "Restore the state at this time: 2026-12-16, \"2026-12-16 14:00:30\", or 3d for three days ago. Within the last day, databases are restored to the second. Otherwise the newest earlier snapshot or backup is used.",
            valueName: "time"
        )
    )
    var at: String?
    @Option(name: .customLong("as"), help: ArgumentHelp("Give the restored copy this name.", valueName: "name"))
    var name: String?
    @Option(help: ArgumentHelp("Restore only this table of the database.", valueName: "name")) var table: String?
    @Flag(help: "Replace the current data with the restored copy.") var replace = false
    @Flag(help: "Put back the data that the last restore of the stack has replaced.") var undo = false
    @Flag(help: "Restore all missing databases, volumes and images.") var all = false
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

    func validate() throws {
        guard all == (what == nil) else { throw ValidationError("either name an item to restore, or use --all") }
        if all, name != nil || table != nil || replace {
            throw ValidationError("--as, --table and --replace cannot be combined with --all")
        }
        if undo, all || at != nil || name != nil || table != nil || replace {
            throw ValidationError("--undo takes only the name of a stack")
        }
    }

    func run() async throws {
        let moment = try at.map { BackupRestoring.Moment(text: $0, time: try TimeArgument().moment($0)) }
        let context = try estate.context(assumeYes: yes)
        if undo, let what { return try await StackRestoreUndo(context, stack: what).run() }
        try await BackupRestoring(context, what: what, moment: moment, name: name, table: table, replace: replace).run()
    }
}
