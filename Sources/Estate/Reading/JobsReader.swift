import Escaping

/// Parses the scheduled jobs under `jobs:` in the estate file.
enum JobsReader {
    private static let example = "{ run: site/web, command: [php, tidy.php], at: daily 03:00 }"

    static func read(_ cursor: Cursor) -> [Job] {
        (cursor.mapping("`jobs: { clean: \(example) }`")?.entries ?? []).compactMap(job).sorted { $0.name < $1.name }
    }

    private static func job(_ entry: MappingCursor.Entry) -> Job? {
        if !Names.isLabel(entry.key) || entry.key.count > 30 {
            entry.name.fault(
                "`\(entry.key)` is not a valid job name",
                "use up to 30 lower-case letters, digits and inner dashes"
            )
        }
        guard
            let mapping = entry.value.mapping("`\(entry.key): \(example)`", known: ["run", "command", "at", "timeout"])
        else { return nil }
        let place = mapping.require("run", "add `run: site/web`")?.text(
            "a stack and its service, such as `run: site/web`",
            where: { $0.splitBytes(at: "/").count == 2 },
            { "`\($0)` is not `stack/service`" }
        )?.splitBytes(at: "/")
        let schedule = mapping.require("at", "add `at: daily 03:00`")?.text(
            "`daily 03:00`, `sunday 03:00`, `hourly`, or an interval of at least a minute such as `every 15m`",
            where: { Schedule($0) != nil },
            { "`\($0)` is not a valid schedule" }
        ).flatMap(Schedule.init)
        let timeout = mapping["timeout"]?.text(
            "a duration, such as `timeout: 2h`",
            where: { Periods.seconds($0) ?? 0 > 0 },
            { "`\($0)` is not a valid duration" }
        )
        let words = mapping["command"]?.value(.words)
        let command = words?.text.map { ["sh", "-c", $0] } ?? words?.items.compactMap(\.text)
        if command?.isEmpty == true {
            mapping["command"]?.fault("the command is empty", "use `command: [php, tidy.php]`")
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
