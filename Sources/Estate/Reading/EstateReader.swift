import Timeouts

/// Parses and validates `trivet.yaml`, reporting all errors in one pass.
package enum EstateReader {
    package static func read(_ text: String, file: String) -> Reading<Estate> { readDraft(text, file: file).reading }

    struct DraftResult {
        var reading: Reading<Estate>
        var draft: Estate?
    }

    /// Parses the estate file and also returns a draft: the part of the estate that could be read despite errors. The
    /// draft is nil if any host could not be read.
    static func readDraft(_ text: String, file: String) -> DraftResult {
        let faults = FaultList(file: file)
        var draft: Estate?
        if let node = YAMLText.read(text, faults: faults) {
            let root = Cursor(node: node, path: "", faults: faults)
            draft = read(root)
            if draft?.hosts.isEmpty != false || draft?.hosts.count != root.mappingValue("hosts")?.entries.count {
                draft = nil
            }
        }
        let reading = Reading(
            value: faults.faults.isEmpty ? draft : nil,
            faults: faults.sorted,
            secretUses: faults.secretUses,
            places: KeyPositions(file: file, positions: faults.positions),
            notes: faults.sortedNotes
        )
        return DraftResult(reading: reading, draft: draft)
    }

    /// Parses as much of the estate file as possible, for commands that need only the hosts. Returns nil if no host can
    /// be read.
    package static func draft(of text: String) -> Estate? {
        let faults = FaultList(file: "")
        var node = YAMLText.read(text, faults: faults)
        if node == nil, !faults.budget.isExhausted { node = YAMLNode.read(removingInvalidSections(text)) }
        let draft = node.flatMap { read(Cursor(node: $0, path: "", faults: FaultList(file: ""))) }
        return draft?.hosts.isEmpty == false ? draft : nil
    }

    /// Removes the top-level sections that are not valid YAML on their own, such as one that the operator is still
    /// editing.
    private static func removingInvalidSections(_ text: String) -> String {
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        let parts = lines.reduce(into: [String]()) { parts, line in
            let isKey = line.first.map { !$0.isWhitespace && $0 != "#" } ?? false
            if isKey || parts.isEmpty { parts.append("") }
            parts[parts.count - 1] += line + "\n"
        }
        let faults = FaultList(file: "")
        return parts.filter { YAMLText.read($0, faults: faults) != nil }.joined()
    }

    private static let keys = [
        "estate", "hosts", "network", "storage", "database", "registries", "registry", "stacks", "edge",
        "upgrade_hosts", "monitoring", "watch", "notify", "backup", "console", "jobs", "rebalance", "cloud",
        "timeout_factor", "timezone", "logs", "postgres",
    ]
    private static let smallest = "`estate: my-estate` and `hosts: { box: local }`"

    private static func read(_ root: Cursor) -> Estate? {
        guard let mapping = root.mapping(smallest, known: keys) else { return nil }
        let name = mapping.require("estate", "add `estate: my-estate`")?.text(
            "up to 39 lower-case letters, digits and dashes, such as `estate: my-estate`",
            as: "a valid estate name",
            where: Names.isEstate
        )
        let network = mapping["network"].map(NetworkReader.read) ?? Network()
        let written = mapping.require("hosts", "add `hosts: { box: local }`")
        let hosts = written.map { HostsReader.read($0, in: network) } ?? []
        let edge = mapping["edge"].map(EdgeReader.read) ?? EdgeSpec()
        let monitoring = MonitoringReader.read(mapping)
        let image = monitoring?.grafanaImage ?? StackSpec.grafanaImage
        let own = monitoring?.grafana.map { [StackSpec.grafana(at: $0, image: image, network, edge)] } ?? []
        var estate = Estate(
            name: name ?? "",
            hosts: hosts.map(\.host),
            network: network,
            storage: StorageReader.read(mapping["storage"], hosts: hosts.map(\.host)),
            database: mapping["database"].map { DatabaseReader.read($0, hosts: hosts.map(\.host)) },
            registries: mapping["registries"].map(RegistriesReader.logins) ?? [],
            registry: mapping["registry"].map(RegistriesReader.own) ?? OwnRegistry(),
            stacks: ((mapping["stacks"].map(StacksReader.read) ?? []) + own).sorted { $0.name < $1.name },
            edge: edge,
            upgradeHosts: mapping["upgrade_hosts"].flatMap(upgradeWindow),
            monitoring: monitoring,
            backup: mapping["backup"].flatMap(BackupReader.read),
            consoleName: mapping["console"].flatMap(EdgeReader.console)
        )
        estate.waivesBackups = mapping["backup"]?.isOff == true
        estate.waivesAlerts = mapping["notify"]?.isOff == true
        estate.consoleGroups = mapping["console"]?.mappingValue("groups").map(RouteGuardsReader.groups) ?? [:]
        estate.timezone = mapping["timezone"].flatMap(TimeZoneReader.read)
        if let cursor = mapping["jobs"] { estate.jobs = JobsReader.read(cursor, timezone: estate.timezone) }
        if let cursor = mapping["rebalance"] { estate.rebalance = UpdateReader.rebalance(cursor) }
        if let cursor = mapping["logs"] { estate.logs = LogSettingsReader.read(cursor) }
        estate.postgres = mapping["postgres"].map { PostgresReader.read($0, hosts: estate.hosts) }
        estate.cloud = mapping["cloud"].flatMap(CloudReader.read)
        estate.timeoutFactor = mapping["timeout_factor"].flatMap(timeoutFactor) ?? 1
        EstateValidator(estate: estate, hosts: hosts, root: mapping).check()
        return estate
    }

    private static func timeoutFactor(_ cursor: Cursor) -> Int? {
        let allowed = TimeoutFactor.allowed
        let form = "a whole number from \(allowed.lowerBound) to \(allowed.upperBound), such as `timeout_factor: 4`"
        return cursor.number(form, as: "a valid timeout factor", in: allowed)
    }

    private static func upgradeWindow(_ cursor: Cursor) -> UpgradeWindow? {
        let form = "a day and a time, such as `upgrade_hosts: sunday 03:00` or `upgrade_hosts: daily 03:00`"
        return cursor.parsed(form, as: "a valid day and time", by: UpgradeWindow.init)
    }
}
