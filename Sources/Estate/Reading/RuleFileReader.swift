import Escaping

/// Parses a Prometheus rule file, and refuses rules that would interfere with the built-in alerts.
enum RuleFileReader {
    private static let example = "`- { alert: QueueLong, expr: queue_length > 100 }`"
    private static let alertKeys = ["for", "keep_firing_for", "annotations"]
    /// The built-in alerts that are not a ``DefaultAlert``.
    private static let otherAlerts = ["Watchdog", "Test", "Updates", RuleGroup.watchAlert, RuleGroup.failureAlert]

    static func read(_ text: String, faults: FaultList) -> [RuleGroup] {
        let isCommentedOut = text.splitBytes(at: "\n").allSatisfy { line in
            line.splitBytes(atAnyOf: " \t\r").first?.hasBytePrefix("#") ?? true
        }
        guard !isCommentedOut, let node = YAMLText.read(text, faults: faults), !node.isNull else { return [] }
        let root = Cursor(node: node, path: "", faults: faults)
        let mapping = root.mapping("a Prometheus rule file, which starts with `groups:`", known: ["groups"])
        var names: Set<String> = []
        var groups: [RuleGroup] = []
        for item in mapping?["groups"]?.list("a list of groups, each with `name` and `rules`") ?? [] {
            guard let parsed = group(item) else { continue }
            if !names.insert(parsed.name).inserted {
                item.fault("another group in this file has the same name", "give each its own name")
            }
            groups.append(parsed)
        }
        return groups
    }

    private static func group(_ cursor: Cursor) -> RuleGroup? {
        let known = ["name", "interval", "query_offset", "limit", "labels", "rules"]
        guard let mapping = cursor.mapping("a group with `name` and `rules`", known: known) else { return nil }
        var options = durations(["interval", "query_offset"], in: mapping)
        options["limit"] = mapping["limit"]?.text(
            "a number of series, such as `limit: 100`",
            as: "a valid limit",
            where: { UInt32($0) != nil }
        )
        let labels = pairs(mapping["labels"])
        let items = mapping["rules"]?.list("a list, such as \(example)") ?? []
        let rules = items.compactMap { rule($0, groupLabels: labels) }
        guard let name = mapping.require("name", "add `name: forum`")?.text("`name: forum`") else { return nil }
        let file = cursor.faults.file
        return RuleGroup(name: "\(name) in \(file)", file: file, options: options, rules: rules)
    }

    private static func rule(_ cursor: Cursor, groupLabels: [String: String]) -> RuleGroup.Rule? {
        let known = ["alert", "record", "expr", "labels"] + alertKeys
        guard let mapping = cursor.mapping(example, known: known) else { return nil }
        let isAlert = mapping["alert"] != nil
        let isRecord = mapping["record"] != nil
        if isAlert == isRecord { cursor.fault("a rule needs exactly one of `alert` and `record`", "use \(example)") }
        for key in alertKeys where isRecord && !isAlert {
            mapping[key]?.fault("`\(key)` does not apply to recording rules", "remove it")
        }
        let name = mapping["alert"].flatMap(alertName) ?? mapping["record"].flatMap(seriesName)
        let options = durations(["for", "keep_firing_for"], in: mapping)
        let labels = groupLabels.merging(pairs(mapping["labels"])) { _, own in own }
        let annotations = pairs(mapping["annotations"], areLabels: false)
        guard let expression = mapping.require("expr", "add a query, such as `expr: queue_length > 100`"),
            let query = QuerySyntax.read(expression), let name
        else { return nil }
        return RuleGroup.Rule(
            name: name,
            isAlert: isAlert,
            query: query,
            options: options,
            labels: labels,
            annotations: annotations,
            line: cursor.position.line,
            queryLine: expression.position.line
        )
    }

    private static func alertName(_ cursor: Cursor) -> String? {
        let name = cursor.text(
            "a name such as `alert: QueueLong`",
            as: "a valid alert name",
            where: { !$0.isEmpty && !$0.containsByte(of: "{}\n") }
        )
        if let name, DefaultAlert(rawValue: name) != nil || otherAlerts.contains(name) {
            cursor.fault("`\(name)` is the name of a built-in alert", "rename your alert, or remove it")
        }
        return name
    }

    private static func seriesName(_ cursor: Cursor) -> String? {
        let name = cursor.text(
            "letters, digits, underscores and colons, such as `record: service:requests:rate5m`",
            as: "a valid metric name",
            where: { isIdentifier($0.replacingBytes(":", with: "_")) }
        )
        if let name, isReserved(name) {
            cursor.fault(
                "`\(name)` could overwrite a metric that the built-in alerts use",
                "use a name with a colon, such as `own:\(name)`"
            )
        }
        return name
    }

    private static func isReserved(_ name: String) -> Bool {
        let prefixes = MonitoringSpec.platformMetrics.map { "\($0)_" } + ["ALERTS"]
        let hasPrefix = prefixes.contains { name.hasBytePrefix($0) }
        return name == "up" || (hasPrefix && !name.containsBytes(":"))
    }

    private static func pairs(_ cursor: Cursor?, areLabels: Bool = true) -> [String: String] {
        var all: [String: String] = [:]
        for entry in cursor?.mapping("names with values, such as `severity: critical`")?.entries ?? [] {
            if !isIdentifier(entry.key) || (areLabels && entry.key.hasBytePrefix("__")) {
                entry.name.fault(
                    "`\(entry.key)` is not a valid name",
                    "start with a letter, and use only letters, digits and underscores"
                )
            }
            if !entry.value.node.isNull { all[entry.key] = entry.value.text("text in quotes") }
        }
        return all
    }

    private static func isIdentifier(_ name: String) -> Bool {
        guard let first = name.utf8.first, !Names.isDigit(first) else { return false }
        return name.utf8.allSatisfy { Names.isAlphanumeric($0) || $0 == UInt8(ascii: "_") }
    }

    private static func durations(_ keys: [String], in mapping: MappingCursor) -> [String: String] {
        var all: [String: String] = [:]
        for key in keys {
            all[key] = mapping[key]?.text(
                "a duration such as `\(key): 5m` or `\(key): 1h30m`",
                as: "a valid duration",
                where: PromQL.isDuration
            )
        }
        return all
    }
}
