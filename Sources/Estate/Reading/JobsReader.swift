import Escaping

/// Parses the scheduled jobs under `jobs:` in the estate file.
enum JobsReader {
    private static let example = "{ run: site/web, command: [php, tidy.php], at: daily 03:00 }"

    private static let keys = ["run", "command", "at", "timeout", "user"]

    static func read(_ cursor: Cursor, timezone: String?) -> [Job] {
        let entries = cursor.mapping("`jobs: { clean: \(example) }`")?.entries ?? []
        return entries.compactMap { job($0, timezone: timezone) }.sorted { $0.name < $1.name }
    }

    private static func refuseUnknownKeys(of mapping: MappingCursor) {
        var remedies = ["timezone": ScheduleReader.zoneRemedy, "schedule": "use `at`", "cron": "use `at`"]
        // Between braces, YAML reads the text after a comma as the next key.
        for entry in mapping.entries where entry.value.node.isNull && entry.key.containsByte(of: ":*0123456789") {
            remedies[entry.key] = "put a schedule that contains commas in quotes"
        }
        mapping.refuseOthers(than: keys, remedies: remedies)
    }

    private static func isUser(_ text: String) -> Bool {
        let parts = text.splitBytes(at: ":", keepingEmpty: true)
        let isPlain = text.utf8.allSatisfy { Names.isAlphanumeric($0) || "_.-:".utf8.contains($0) }
        return isPlain && (1...2).contains(parts.count) && !parts.contains("")
    }

    private static func job(_ entry: MappingCursor.Entry, timezone: String?) -> Job? {
        if !Names.isLabel(entry.key) || entry.key.count > 30 {
            entry.name.fault(
                "`\(entry.key)` is not a valid job name",
                "use up to 30 lower-case letters, digits and inner dashes"
            )
        }
        guard let mapping = entry.value.mapping("`\(entry.key): \(example)`") else { return nil }
        refuseUnknownKeys(of: mapping)
        let place = mapping.require("run", "add `run: site/web`")?.text(
            "a stack and its service, such as `run: site/web`",
            as: "`stack/service`",
            where: { $0.splitBytes(at: "/").count == 2 }
        )?.splitBytes(at: "/")
        let schedule = mapping.require("at", "add `at: daily 03:00`").flatMap(ScheduleReader.read)
        let user = mapping["user"]?.text(
            "a name or number, such as `user: www-data` or `user: \"33:33\"`",
            as: "a valid user",
            where: isUser
        )
        let timeout = mapping["timeout"]?.seconds("a duration, such as `timeout: 2h`", as: "a valid duration", least: 1)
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
            timeout: timeout,
            user: user,
            timezone: timezone
        )
    }
}
