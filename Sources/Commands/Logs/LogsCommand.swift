import AgentAPI
import ArgumentParser
import Operations

/// `trivet logs`
struct LogsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "logs",
        abstract: "What services and containers say, wherever they run.",
        discussion: """
            Lines are in the order of time, the newest last, each behind the name
            of who said it. Times are lengths such as 90s, 10m, 2h or 1d, or as in
            14:30, 2026-01-31, "2026-01-31 14:30" and 2026-01-31T13:30:00Z; without
            a zone they are this machine's.

            EXAMPLES
              trivet logs site_web
              trivet logs site_web --follow
              trivet logs site blog_web          all of a stack, and a service
              trivet logs kestrel --since 10m    all that runs on a host
              trivet logs site_web.1 -n 20       one replica
              trivet logs site_web --since 14:00 --until 14:30 --timestamps
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(
        help: "Services such as site_web, stacks, hosts, replicas, or containers by name or id.",
        completion: .estate(.services, .stacks, .hosts)
    )
    var names: [String]
    @Flag(name: [.customShort("f"), .long], help: "Go on as lines come, until Ctrl-C.") var follow = false
    @Option(
        name: [.customShort("n"), .long],
        help: ArgumentHelp(
            "So many of the last lines of each service, or all; else 100, and all with --since.",
            valueName: "lines"
        )
    )
    var tail: LineCount?
    @Option(help: ArgumentHelp("Lines since then.", valueName: "time")) var since: String?
    @Option(help: ArgumentHelp("Lines until then.", valueName: "time")) var until: String?
    @Flag(name: [.customShort("t"), .long], help: "Each line's time, in UTC.") var timestamps = false
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func validate() throws {
        if follow, until != nil { throw ValidationError("--follow has no end: leave out --until") }
    }

    func run() async throws {
        let range = try WrittenTime.range(tail: tail, since: since, until: until)
        let printer = LogPrinter(format: format, hasTimes: timestamps)
        let reading = LogReading(try estate.context(), names: names, reader: LogReader(range)) {
            await printer.show($0)
        }
        try await reading.past(isFollowed: follow)
        if follow { try await reading.follow() }
    }
}

/// `20`, or `all`.
enum LineCount: ExpressibleByArgument, Equatable {
    case all, last(Int)

    init?(argument: String) {
        if argument == "all" {
            self = .all
        } else {
            guard let count = Int(argument), count >= 0 else { return nil }
            self = .last(count)
        }
    }

    var number: Int? { if case .last(let number) = self { number } else { nil } }
}
