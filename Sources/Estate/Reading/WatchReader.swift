import Escaping

/// Parses `watch:`, the list of monitoring checks that the operator defines.
enum WatchReader {
    /// The kinds of check, each with the option keys that it accepts.
    private static let kinds: KeyValuePairs = [
        "http": ["status", "contains", "under", "certificate"], "tcp": [], "dns": ["is", "server"], "fresh": ["within"],
        "heartbeat": ["runs"], "metric": ["for"],
    ]
    private static let example = "`- { name: front page, http: https://weather.example/ }`"

    static func read(_ cursor: Cursor) -> [Watch] {
        var names: Set<String> = []
        return (cursor.list("a list, such as \(example)") ?? []).compactMap { item in
            guard let watch = watch(item) else { return nil }
            if !names.insert(watch.name).inserted {
                item.mappingValue("name")?.fault("another watch is called `\(watch.name)`", "give each its own name")
            }
            return watch
        }
    }

    private static func watch(_ cursor: Cursor) -> Watch? {
        let conditions = kinds.flatMap(\.value)
        guard let mapping = cursor.mapping(example, known: ["name", "severity"] + kinds.map(\.key) + conditions) else {
            return nil
        }
        let name = mapping.require("name", "add `name: front page`")?.text(
            "a name to show in alerts, such as `name: front page`",
            as: "a valid watch name",
            where: { (1...60).contains($0.count) && !$0.contains(where: \.isNewline) && !$0.containsByte(of: "\"\\{}") }
        )
        let given = kinds.filter { mapping[$0.key] != nil }
        guard given.count == 1, let (kind, own) = given.first else {
            let meant = kinds.map { "`\($0.key)`" }.joined(separator: ", ")
            cursor.fault(
                given.isEmpty ? "the watch has no check, such as `http` or `tcp`" : "the watch has several checks",
                "set exactly one of \(meant)"
            )
            return nil
        }
        for key in conditions where !own.contains(key) {
            mapping[key]?.fault("`\(key)` does not apply to `\(kind)` watches", "remove it")
        }
        let severity = mapping["severity"]?.oneOf(Watch.Severity.self)
        guard let name, let value = mapping[kind] else { return nil }
        return check(kind, value, mapping).map { Watch(name: name, check: $0, severity: severity) }
    }

    private static func check(_ kind: String, _ value: Cursor, _ mapping: MappingCursor) -> Watch.Check? {
        switch kind {
        case "http": page(value, mapping).map(Watch.Check.page)
        case "tcp":
            value.text(
                "a name or address with a port, such as `tcp: mail.weather.example:993`",
                where: { $0.contains(":") && Names.isServer($0) },
                { "`\($0)` does not have the form `host:port`" }
            ).map(Watch.Check.port)
        case "dns": name(value, mapping)
        case "metric": metric(value, mapping)
        case "heartbeat":
            period(value, "heartbeat: 25h", least: 60).map { within in
                .heartbeat(within: within, runs: mapping["runs"].flatMap { period($0, "runs: 3h", least: 60) })
            }
        default: fresh(value, mapping)
        }
    }

    private static func metric(_ value: Cursor, _ mapping: MappingCursor) -> Watch.Check? {
        let form = "a duration such as `for: 5m` or `for: 0s`"
        let duration = mapping["for"]?.parsed(form, as: "a valid duration", by: Periods.seconds)
        guard let query = QuerySyntax.read(value) else { return nil }
        return .metric(query, lasting: duration ?? 60)
    }

    private static func name(_ value: Cursor, _ mapping: MappingCursor) -> Watch.Check? {
        let name = value.hostName("a host name, such as `dns: mail.weather.example`")
        let address = mapping["is"]?.address("the address that the name must resolve to, such as `is: 203.0.113.25`")
        let server = mapping["server"]?.address("the name server to query, such as `server: 1.1.1.1`")
        return name.map { .name(NameWatch(name: $0, address: address, server: server ?? "1.1.1.1")) }
    }

    private static func page(_ value: Cursor, _ mapping: MappingCursor) -> PageWatch? {
        guard let address = address(value) else { return nil }
        let codes = "a number from 100 to 599, such as `status: 200`"
        let status = mapping["status"]?.number(codes, as: "a valid HTTP status code", in: 100...599)
        let certificate = mapping["certificate"].flatMap { period($0, "certificate: 14d", least: 3600) }
        let under = mapping["under"]?.text(
            "a duration from 100ms to 30s, such as `under: 3s`",
            as: "a valid response time limit",
            where: { milliseconds($0).map { (100...30_000).contains($0) } == true }
        )
        return PageWatch(
            address: address,
            status: status,
            content: mapping["contains"]?.text("text that the page must contain, such as `contains: Temperature`"),
            under: under.flatMap(milliseconds) ?? 10_000,
            certificate: certificate ?? 14 * Periods.day
        )
    }

    private static func milliseconds(_ text: String) -> Int? {
        text.hasSuffix("ms") ? Int(text.dropLast(2)) : Periods.seconds(text).map { $0 * 1000 }
    }

    private static func address(_ cursor: Cursor) -> String? {
        cursor.text(
            "a URL, such as `https://weather.example/`",
            as: "a valid HTTP or HTTPS URL",
            where: { ($0.hasBytePrefix("https://") || $0.hasBytePrefix("http://")) && Names.isURL($0) }
        )
    }

    private static func period(_ cursor: Cursor, _ example: String, least: Int) -> Int? {
        let kind = "a duration of at least \(Periods.text(least))"
        return cursor.seconds("a duration such as `\(example)`", as: kind, least: least)
    }

    private static func fresh(_ value: Cursor, _ mapping: MappingCursor) -> Watch.Check? {
        let example = "`fresh: { volume: site/pages, path: latest.csv }, within: 7h`"
        let within = mapping.require("within", "add the maximum age, such as `within: 7h`")
            .flatMap { period($0, "within: 7h", least: 60) }
        let known = ["volume", "path", "http", "value", "database", "newest"]
        guard let source = value.mapping(example, known: known) else { return nil }
        let freshness: Freshness?
        if source["volume"] != nil {
            freshness = file(source)
        } else if let page = source["http"] {
            let part = source["value"]?.text(
                "the path of the timestamp in the JSON response, such as `value: run.time`"
            )
            freshness = address(page).map { .page($0, value: part) }
        } else if let database = source["database"] {
            let name = database.text("a database of the estate, such as `database: weather`")
            let sql = source.require("newest", "add `newest: \"SELECT max(taken) FROM observation\"`")?.text(
                "a query, such as `newest: \"SELECT max(taken) FROM observation\"`",
                where: { $0.lowercased().hasPrefix("select ") && !$0.containsBytes(";") },
                { _ in "the query must be a single SELECT statement without a semicolon" }
            )
            freshness = name.flatMap { name in sql.map { .query(database: name, sql: $0) } }
        } else {
            value.fault("`fresh` has no source to check", "add `volume`, `http` or `database`")
            return nil
        }
        guard let freshness, let within else { return nil }
        return .freshness(freshness, within: within)
    }

    private static func file(_ source: MappingCursor) -> Freshness? {
        let volume = source["volume"]?.text(
            "a stack's volume, such as `volume: site/pages`",
            where: { $0.splitBytes(at: "/", keepingEmpty: true).count == 2 },
            { "`\($0)` does not have the form `stack/volume`" }
        )
        let path = source.require("path", "add a file, directory or pattern on the volume, such as `path: latest.csv`")?
            .text(
                "a path on the volume, such as `path: wxsim/latest.csv`",
                as: "a relative path inside the volume",
                where: { Paths.staysInside($0) && !$0.isEmpty }
            )
        return volume.flatMap { volume in path.map { .file(volume: volume.replacingBytes("/", with: "_"), path: $0) } }
    }
}
