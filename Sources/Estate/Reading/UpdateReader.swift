/// Parses a stack's `update:` settings and the top-level `rebalance:` key.
enum UpdateReader {
    struct Settings {
        var policy: UpdatePolicy
        var rule: UpdateRule
    }

    static func read(_ cursor: Cursor) -> Settings {
        var rule = UpdateRule()
        guard cursor.isMapping,
            let mapping = cursor.mapping(
                "`update: { when: auto, tags: 1.x }`",
                known: ["when", "tags", "wait", "window", "trial"]
            )
        else { return Settings(policy: cursor.oneOf(UpdatePolicy.self) ?? .off, rule: rule) }
        if let tags = mapping["tags"] {
            let entries =
                tags.isMapping ? tags.mapping("`tags: { web: 1.x }`")?.entries.map { ($0.key, $0.value) } : [("", tags)]
            for (service, value) in entries ?? [] {
                let text = value.text(
                    "`1.x`, `1.2.x`, or `x` for any version",
                    where: { TagRange($0) != nil },
                    { "`\($0)` is not a valid range of tags" }
                )
                rule.tags[service] = text.flatMap(TagRange.init)
            }
        }
        rule.wait = mapping["wait"].flatMap { seconds($0, "`wait: 2d`") }
        rule.trial = mapping["trial"].flatMap { seconds($0, "`trial: 5m`") } ?? rule.trial
        rule.window = mapping["window"]?.text(
            "a time range, such as `window: 02:00-05:00`, or `any`",
            where: { $0 == "any" || DaySpan($0) != nil },
            { "`\($0)` is not a valid time range" }
        ).map { DaySpan($0) ?? .whole }
        let policy = mapping.require("when", "add `when: auto` or `when: notify`")?.oneOf(UpdatePolicy.self)
        return Settings(policy: policy ?? .off, rule: rule)
    }

    static func rebalance(_ cursor: Cursor) -> Int? {
        cursor.isOff ? nil : seconds(cursor, "`rebalance: 10m`, or `off`")
    }

    private static func seconds(_ cursor: Cursor, _ example: String) -> Int? {
        cursor.text(
            "a duration, such as \(example)",
            where: { $0 == "0" || Periods.seconds($0) != nil },
            { "`\($0)` is not a valid duration" }
        )
        .map { Periods.seconds($0) ?? 0 }
    }
}
