import Escaping

/// Collects the operator's Prometheus rules from the `metric` watches and from the files in `monitoring.rules`.
struct EstateRules {
    private(set) var groups: [RuleGroup] = []
    private(set) var faults: [Fault] = []

    init(_ spec: MonitoringSpec, files: FileSource, places: KeyPositions) {
        addWatches(spec.watches, places: places)
        let budget = ReadingBudget()
        var seen: Set<String> = []
        for path in spec.rulePaths {
            do {
                for file in try Self.ruleFiles(at: Paths.join("", path), in: files) where seen.insert(file).inserted {
                    guard let text = try files.text(file) else {
                        throw FileRefusal(
                            "there is no file or directory `\(file)`",
                            "use a path relative to the estate file"
                        )
                    }
                    let found = FaultList(file: file, budget: budget)
                    groups += RuleFileReader.read(text, faults: found)
                    faults += found.sorted
                }
            } catch {
                let refusal = FileRefusal(error, reading: path)
                faults.append(places.fault(at: "monitoring.rules", refusal.problem, refusal.remedy))
            }
        }
    }

    /// Gives each watch its own group, because Prometheus counts evaluation errors by group.
    private mutating func addWatches(_ watches: [Watch], places: KeyPositions) {
        for (index, watch) in watches.enumerated() {
            guard case .metric(let query, let seconds) = watch.check else { continue }
            let line = places.positions["watch[\(index)].metric"]?.line ?? 1
            let severity = watch.severity ?? .warning
            let rule = RuleGroup.Rule(
                name: RuleGroup.watchAlert,
                isAlert: true,
                query: query,
                options: ["for": Periods.text(seconds)],
                labels: ["watch": watch.name, "severity": severity.rawValue],
                line: line,
                queryLine: line
            )
            groups.append(RuleGroup(name: "watch \(watch.name)", file: places.file, rules: [rule]))
        }
    }

    private static func ruleFiles(at path: String, in files: FileSource) throws -> [String] {
        guard files.isDirectory(path) else { return [path] }
        let endings = [".yml", ".yaml", ".rules"]
        let names = try files.list(path).filter { name in
            !name.hasBytePrefix(".") && endings.contains { name.hasByteSuffix($0) }
        }
        guard !names.isEmpty else {
            throw FileRefusal(
                "the directory `\(path)` has no rule files",
                "add a file whose name ends in `.yml`, `.yaml` or `.rules`"
            )
        }
        return names.sorted().map { Paths.join(path, $0) }
    }
}
