import Escaping

/// Reads `jobs:`.
enum JobsReader {
    private static let example = "{ run: site/web, command: [php, tidy.php], at: daily 03:00 }"

    static func read(_ cursor: Cursor) -> [Job] {
        (cursor.mapping("`jobs: { clean: \(example) }`")?.entries ?? []).compactMap(job).sorted { $0.name < $1.name }
    }

    private static func job(_ entry: MappingCursor.Entry) -> Job? {
        if !Names.isLabel(entry.key) || entry.key.count > 30 {
            entry.name.fault(
                "`\(entry.key)` cannot name a job",
                "use lower-case letters, digits and dashes inside, at most 30"
            )
        }
        guard
            let mapping = entry.value.mapping("`\(entry.key): \(example)`", known: ["run", "command", "at", "timeout"])
        else { return nil }
        let place = mapping.require("run", "write `run: site/web`")?.text(
            "a stack and its service, such as `run: site/web`",
            where: { $0.splitBytes(at: "/").count == 2 },
            { "`\($0)` is not `stack/service`" }
        )?.splitBytes(at: "/")
        let schedule = mapping.require("at", "write `at: daily 03:00`")?.text(
            "`daily 03:00`, `sunday 03:00`, `hourly`, or `every 15m` with a minute at least",
            where: { Schedule($0) != nil },
            { "`\($0)` is no schedule" }
        ).flatMap(Schedule.init)
        let timeout = mapping["timeout"]?.text(
            "a time, such as `timeout: 2h`",
            where: { Periods.seconds($0) ?? 0 > 0 },
            { "`\($0)` is no time" }
        )
        let words = mapping["command"]?.value(.words)
        let command = words?.text.map { ["sh", "-c", $0] } ?? words?.items.compactMap(\.text)
        if command?.isEmpty == true {
            mapping["command"]?.fault("the command is empty", "write `command: [php, tidy.php]`")
        }
        guard let place, let schedule else { return nil }
        return Job(
            name: entry.key,
            stack: place[0],
            service: place[1],
            command: command,
            schedule: schedule,
            timeout: timeout.flatMap(Periods.seconds)
        )
    }
}
