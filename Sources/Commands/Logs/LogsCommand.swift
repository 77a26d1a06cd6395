import ArgumentParser
import Operations
import Platform

struct LogsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "logs",
        abstract: "Show service and container logs from all hosts.",
        discussion: """
            Lines are sorted by time, oldest first, and prefixed with the container's name. --follow continues while
            agents restart or a host fails. If it falls behind, it skips to the newest lines and names the skipped
            period. Exits with code 1 if there are no logs because the tasks cannot start.

            --grep searches all containers unless you name some, and shows the newest matches, at most 1000. It exits
            with code 1 if a host does not respond or --timeout runs out.

            A time is either a duration before now (90s, 10m, 2h, 1d) or a timestamp (14:30, 2026-01-31, "2026-01-31
            14:30", 2026-01-31T13:30:00Z). Timestamps without a zone use this machine's time zone.

            EXAMPLES
              trivet logs site_web
              trivet logs site_web --follow
              trivet logs site blog_web          a whole stack and one service
              trivet logs kestrel --since 10m    all containers on a host
              trivet logs site_web.1 -n 20       one replica
              trivet logs site_web --since 14:00 --until 14:30 --timestamps
              trivet logs --grep 'timeout|refused' --since 2d
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(
        help: "Services, replicas, stacks, hosts, container names, or container IDs of at least six characters.",
        completion: .estate(.services, .stacks, .hosts)
    )
    var names: [String] = []
    @Flag(name: [.customShort("f"), .long], help: "Keep printing new lines until you press Ctrl-C.") var follow = false
    @Option(
        name: [.customShort("n"), .long],
        help: ArgumentHelp(
            "Show this many of each service's last lines, or `all`. Defaults to 100, or to all with --since.",
            valueName: "lines"
        )
    )
    var tail: LineCount?
    @Option(help: ArgumentHelp("Show lines from this time on.", valueName: "time")) var since: String?
    @Option(help: ArgumentHelp("Show lines up to this time.", valueName: "time")) var until: String?
    @Flag(name: [.customShort("t"), .long], help: "Show each line's timestamp, in UTC.") var timestamps = false
    @Option(help: ArgumentHelp("Search for lines that match this Perl-style regular expression.", valueName: "pattern"))
    var grep: String?
    @Flag(name: [.customShort("i"), .long], help: "Ignore upper and lower case in --grep.") var ignoreCase = false
    @Option(help: ArgumentHelp("Stop searching after this time. By default, there is no limit.", valueName: "seconds"))
    var timeout: Int?
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func validate() throws {
        if follow, until != nil { throw ValidationError("--follow cannot be combined with --until") }
        if grep != nil {
            if follow { throw ValidationError("--follow cannot be combined with --grep; pipe the output to grep") }
        } else if names.isEmpty {
            throw ValidationError("name a service, stack, host or container, or search all of them with --grep")
        } else if ignoreCase || timeout != nil {
            throw ValidationError("--ignore-case and --timeout need --grep")
        }
    }

    func run() async throws {
        let range = try TimeArgument().range(tail: tail, since: since, until: until)
        let printer = LogPrinter(format: format, hasTimes: timestamps)
        if let grep {
            var search = LogSearch(pattern: grep)
            search.ignoresCase = ignoreCase
            search.names = names
            search.range = range
            search.seconds = timeout
            return try await LogSearching(estate.context()).run(search) { await printer.show($0) }
        }
        var query = LogQuery(names: names, range: range)
        query.isLive = StandardOutput.isTerminal
        let reading = LogReading(try estate.context(), query: query) { await printer.show($0) }
        try await reading.run(isFollowed: follow)
    }
}
