/// Parses a stack's `update:` settings and the top-level `rebalance:` key.
enum UpdateReader {
    struct Settings {
        var policy: UpdatePolicy
        var rule: UpdateRule

        init(policy: UpdatePolicy, rule: UpdateRule) {
            self.policy = policy
            self.rule = rule
            if policy == .off { self.rule.isTurnedOff = true }
        }
    }

    private static let keys = ["when", "tags", "wait", "window", "trial"]

    static func read(_ cursor: Cursor) -> Settings {
        var rule = UpdateRule()
        guard cursor.isMapping,
            let mapping = cursor.mapping(
                "`update: { when: auto, tags: 1.x }`",
                known: keys + ["services"]
            )
        else { return Settings(policy: cursor.oneOf(UpdatePolicy.self) ?? .off, rule: rule) }
        if let tags = mapping["tags"] {
            let entries =
                tags.isMapping ? tags.mapping("`tags: { web: 1.x }`")?.entries.map { ($0.key, $0.value) } : [("", tags)]
            for (service, value) in entries ?? [] { rule.tags[service] = range(value) }
        }
        let times = timing(mapping)
        rule.wait = times.wait
        rule.trial = times.trial ?? rule.trial
        rule.window = times.window
        if let listed = mapping["services"]?.mapping("`services: { db: off, web: { wait: 1h } }`") {
            var services: [String: ServiceUpdateRule] = [:]
            for entry in listed.entries {
                let own = serviceRule(entry.value)
                if own.tags != nil, rule.tags[entry.key] != nil {
                    entry.name.fault("`\(entry.key)` has two ranges of tags", "remove the one under `update.tags`")
                }
                services[entry.key] = own
            }
            rule.services = services
        }
        let policy = mapping.require("when", "add `when: auto` or `when: notify`")?.oneOf(UpdatePolicy.self)
        return Settings(policy: policy ?? .off, rule: rule)
    }

    private static func serviceRule(_ cursor: Cursor) -> ServiceUpdateRule {
        guard cursor.isMapping, let mapping = cursor.mapping("`{ when: auto, wait: 1h }`", known: keys) else {
            return ServiceUpdateRule(policy: cursor.oneOf(UpdatePolicy.self))
        }
        var rule = timing(mapping)
        rule.policy = mapping["when"]?.oneOf(UpdatePolicy.self)
        rule.tags = mapping["tags"].flatMap { range($0) }
        return rule
    }

    private static func timing(_ mapping: MappingCursor) -> ServiceUpdateRule {
        var rule = ServiceUpdateRule()
        rule.wait = mapping["wait"].flatMap { seconds($0, "`wait: 2d`") }
        rule.trial = mapping["trial"].flatMap { seconds($0, "`trial: 5m`") }
        rule.window = mapping["window"]?.text(
            "a time range, such as `window: 02:00-05:00`, or `any`",
            as: "a valid time range",
            where: { $0 == "any" || DaySpan($0) != nil }
        ).map { DaySpan($0) ?? .whole }
        return rule
    }

    private static func range(_ cursor: Cursor) -> TagRange? {
        cursor.parsed("`1.x`, `1.2.x`, or `x` for any version", as: "a valid range of tags", by: { TagRange($0) })
    }

    static func rebalance(_ cursor: Cursor) -> Int? {
        cursor.isOff ? nil : seconds(cursor, "`rebalance: 10m`, or `off`")
    }

    private static func seconds(_ cursor: Cursor, _ example: String) -> Int? {
        cursor.parsed(
            "a duration, such as \(example)",
            as: "a valid duration",
            by: { $0 == "0" ? 0 : Periods.seconds($0) }
        )
    }
}
