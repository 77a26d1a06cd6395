import ArgumentParser
import Estate
import FoundationEssentials
import Operations
import Planning

/// `trivet restore`
struct RestoreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Bring back a database, a table, a volume or a file as it was.",
        discussion: """
            What is restored gets a name of its own, with the day that it is of; --as chooses another. What was lost altogether may
            have its own name again. With --replace it takes the place of what is there, which stays under a name with the time.

            EXAMPLES
              trivet restore forum                          the newest backup of a database, as forum_2026_12_20
              trivet restore forum --at "2026-12-20 14:03"  as it was then, whatever was done to it since
              trivet restore forum --table posts --replace  one table, in the place of the one that is there
              trivet restore site_pages --at 2026-12-16     a volume as it was on that day
              trivet restore site_pages/wxsim/latest.csv    one file, beside its volume's others
              trivet restore --all                          after `trivet recover`: all that is not there
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "A database, a volume, or a path on a volume.", completion: .estate(.databases, .volumes)) var what:
        String?
    @Option(
        help: ArgumentHelp(
            "As it was then: 2026-12-16, \"2026-12-16 14:00:30\", or 3d ago. Databases to the second for a day, all else by the newest backup before.",
            valueName: "time"
        )
    )
    var at: String?
    @Option(name: .customLong("as"), help: ArgumentHelp("What it is to be called.", valueName: "name")) var name:
        String?
    @Option(help: ArgumentHelp("Of a database this table alone.", valueName: "name")) var table: String?
    @Flag(help: "In the place of what is there.") var replace = false
    @Flag(help: "All databases, volumes and images that are not there.") var all = false
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func validate() throws {
        guard all == (what == nil) else { throw ValidationError("name what is wanted, or say --all") }
        if all, name != nil || table != nil || replace {
            throw ValidationError("--as, --table and --replace belong to one thing")
        }
    }

    func run() async throws {
        let context = try estate.context(assumeYes: yes)
        let moment = try at.map { BackupRestoring.Moment(text: $0, time: try Self.time($0)) }
        try await BackupRestoring(context, what: what, moment: moment, name: name, table: table, replace: replace).run()
    }

    /// A day ends with its last second.
    static func time(_ text: String) throws -> Date {
        // As `date +%s` writes it.
        if text.hasPrefix("@"), let seconds = Double(text.dropFirst()) { return Date(timeIntervalSince1970: seconds) }
        // As `trivet backup list` does.
        if let time = try? Date(text, strategy: .iso8601) { return time }
        if let ago = Periods.seconds(text) { return Date().addingTimeInterval(-Double(ago)) }
        let numbers = text.split { !$0.isNumber }.compactMap { Int32($0) }
        guard [3, 5, 6].contains(numbers.count), numbers[0] > 1900,
            let time = LocalTime.date(numbers.count == 3 ? numbers + [23, 59, 59] : numbers)
        else {
            throw Failure(
                .invalid,
                "`\(text)` is no time",
                next: "--at 2026-12-16, --at \"2026-12-16 14:00\" or --at 3d"
            )
        }
        return time
    }
}
