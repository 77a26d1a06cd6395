/// Parses the optional `monitoring:`, `watch:` and `notify:` sections of the estate file.
enum MonitoringReader {
    /// Returns the monitoring settings, or nil for `monitoring: off`.
    static func read(_ root: MappingCursor) -> MonitoringSpec? {
        if root["monitoring"]?.isOff == true {
            for key in ["watch", "notify"] where key == "watch" || root[key]?.isOff != true {
                root[key]?.fault(
                    "`\(key)` has no effect with `monitoring: off`",
                    "remove `monitoring: off`, or `\(key)`"
                )
            }
            return nil
        }
        var spec = root["monitoring"].map(settings) ?? MonitoringSpec()
        if let cursor = root["monitoring"] { addRulesAndLimits(cursor, to: &spec) }
        let dashboards = root["monitoring"]?.mappingValue("grafana")?.mappingValue("dashboards")
        spec.grafanaDashboards = dashboards?.text("a directory of JSON files, such as `dashboards: dashboards`")
        spec.watches = root["watch"].map(WatchReader.read) ?? []
        spec.notify = root["notify"].flatMap { $0.isOff ? nil : NotifyReader.read($0) }
        return spec
    }

    private static func addRulesAndLimits(_ cursor: Cursor, to spec: inout MonitoringSpec) {
        if let rules = cursor.mappingValue("rules") {
            var paths = [rules]
            if case .list = rules.node.content { paths = rules.items }
            spec.rulePaths = paths.compactMap {
                $0.text("the path of a rule file or directory, such as `rules: rules`")
            }
        }
        let size = "a size of 512M or more, such as `keep_size: 10G`"
        let bytes = cursor.mappingValue("keep_size")?.size(size, as: "a valid retention size", least: 512 << 20)
        if let bytes { spec.keepBytes = bytes }
        let limit = "a number from 1 to 1000000, such as `sample_limit: 50000`"
        let count = cursor.mappingValue("sample_limit")?.number(limit, as: "a valid sample limit", in: 1...1_000_000)
        if let count { spec.sampleLimit = count }
    }

    private static func settings(_ cursor: Cursor) -> MonitoringSpec {
        let example = "`monitoring: { keep: 90d }`, or `monitoring: off`"
        let known = ["keep", "keep_size", "sample_limit", "alerts", "rules", "grafana"]
        guard let mapping = cursor.mapping(example, known: known) else {
            return MonitoringSpec()
        }
        let period = "a duration of a day or more, such as `keep: 90d`"
        let keep = mapping["keep"]?.seconds(period, as: "a valid retention period", least: Periods.day)
        let (name, image) = mapping["grafana"].map(grafana) ?? (nil, nil)
        return MonitoringSpec(
            keepDays: keep.map { $0 / Periods.day } ?? 90,
            tunings: mapping["alerts"].map(tunings) ?? [:],
            grafana: name,
            grafanaImage: image ?? StackSpec.grafanaImage
        )
    }

    /// Parses `grafana:`, which is either a host name or a mapping with `name`, `image` and `dashboards`.
    private static func grafana(_ cursor: Cursor) -> (name: String?, image: String?) {
        cursor.faults.note(secret: StackSpec.grafanaSecret.name, path: cursor.path, at: cursor.position)
        let example = "a host name for Grafana, such as `grafana: dashboards.weather.example`"
        guard case .mapping = cursor.node.content else { return (cursor.hostName(example), nil) }
        let mapping = cursor.mapping(example, known: ["name", "image", "dashboards"])
        let image = mapping?["image"]?.text(
            "an image, such as `image: \(StackSpec.grafanaImage)`",
            as: "a valid image name",
            where: { ImageReference.parts(of: $0) != nil }
        )
        return (mapping?.require("name", "add `name: dashboards.weather.example`")?.hostName(example), image)
    }

    private static func tunings(_ cursor: Cursor) -> [String: AlertTuning] {
        let entries = cursor.mapping("`alerts: { DiskFills: off, DiskFull: { above: 95% } }`")?.entries ?? []
        return entries.reduce(into: [:]) { all, entry in
            guard let alert = DefaultAlert(rawValue: entry.key) else {
                let names = DefaultAlert.allCases.map(\.rawValue)
                entry.name.fault("there is no alert `\(entry.key)`", Spelling.remedy(for: entry.key, among: names))
                return
            }
            all[entry.key] = tuning(entry.value, of: alert)
        }
    }

    private static func tuning(_ cursor: Cursor, of alert: DefaultAlert) -> AlertTuning? {
        if cursor.isOff { return .off }
        guard alert.share != nil else {
            cursor.fault("`\(alert.rawValue)` has no threshold to change", "use `\(alert.rawValue): off`, or remove it")
            return nil
        }
        let above = cursor.mapping("`\(alert.rawValue): off` or `{ above: 95% }`", known: ["above"])?["above"]
        let form = "a percentage from 1% to 99%, such as `above: 95%`"
        return above?.parsed(form, as: "a valid threshold", by: percent).map { .above(Double($0) / 100) }
    }

    private static func percent(_ text: String) -> Int? {
        guard text.hasSuffix("%"), let number = Int(text.dropLast()), (1...99).contains(number) else { return nil }
        return number
    }
}
