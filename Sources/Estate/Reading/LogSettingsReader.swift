/// Reads the `logs` section of the estate file.
enum LogSettingsReader {
    static func read(_ cursor: Cursor) -> LogSettings {
        var settings = LogSettings()
        let example = "`logs: { requests: masked, keep: 14d }` or `logs: { requests: off }`"
        guard let mapping = cursor.mapping(example, known: ["requests", "keep"]) else { return settings }
        if let level = mapping["requests"].flatMap(detail) { settings.requests = level }
        if let seconds = mapping["keep"].flatMap(retention) { settings.keepSeconds = seconds }
        return settings
    }

    private static func detail(of cursor: Cursor) -> LogSettings.Detail? {
        if cursor.isOff { return .off }
        return cursor.oneOf(LogSettings.Detail.self)
    }

    private static func retention(_ cursor: Cursor) -> Int? {
        let form = "a duration of at least one day, such as `keep: 14d`"
        return cursor.seconds(form, as: "a valid retention period", least: Periods.day)
    }
}
