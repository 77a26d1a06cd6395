import Escaping

/// Parses and validates the `timezone` of the estate and of its database users.
package enum TimeZoneReader {
    /// The table of time zones in the package tzdata. It omits old names such as `US/Eastern`, which Debian 13 lacks.
    package static let table = "/usr/share/zoneinfo/zone.tab"
    private static let example = "a region and a city, such as `timezone: Europe/Stockholm`, or `UTC`"

    static func read(_ cursor: Cursor) -> String? {
        cursor.text(example, as: "a valid time zone", where: isName)
    }

    static func readNameOrOffset(_ cursor: Cursor) -> String? {
        cursor.text(
            "\(example), or an offset such as `+01:00`",
            as: "a valid time zone",
            where: { isName($0) || isOffset($0) }
        )
    }

    /// Whether the text is an offset from UTC that MariaDB accepts, from `-12:59` to `+13:00`.
    package static func isOffset(_ text: String) -> Bool {
        let parts = text.dropFirst().splitBytes(at: ":", keepingEmpty: true)
        guard parts.count == 2, parts.allSatisfy({ $0.utf8.count == 2 && !$0.containsByte(of: "+-") }),
            let hours = Int(parts[0]), let minutes = Int(parts[1]), minutes < 60
        else { return false }
        return text == "+13:00" || hours < 13 && (text.hasBytePrefix("+") || text.hasBytePrefix("-"))
    }

    package static func isName(_ text: String) -> Bool {
        !text.isEmpty && text.utf8.allSatisfy { Names.isAlphanumeric($0) || "/_-".utf8.contains($0) }
    }

    /// Reports a time zone that the table lacks, because the C library would silently use UTC in its place.
    static func faults(of estate: Estate, files: FileSource, places: KeyPositions) -> [Fault] {
        var zones: [String: String] = [:]
        zones["timezone"] = estate.timezone
        for database in estate.database?.databases ?? [] {
            zones["database.databases.\(database.name).timezone"] = database.owner.timezone
        }
        for user in estate.database?.users ?? [] { zones["database.users.\(user.name).timezone"] = user.timezone }
        return zones.sorted { $0.key < $1.key }.flatMap { faults(in: $0.value, at: $0.key, files, places) }
    }

    private static func faults(in zone: String, at path: String, _ files: FileSource, _ places: KeyPositions) -> [Fault]
    {
        guard zone != "UTC", zone != "Etc/UTC", !isOffset(zone), let text = files.timeZoneTable() else {
            return []
        }
        let rows: [String] = text.splitBytes(at: "\n").filter { !$0.hasBytePrefix("#") }
        let known: [String] = rows.compactMap { $0.splitBytes(at: "\t").dropFirst(2).first }
        guard !known.isEmpty else {
            return [places.fault(at: path, "this machine has no \(table)", "install the package tzdata")]
        }
        guard !known.contains(zone) else { return [] }
        let city = Paths.name(of: zone).lowercased()
        let initial = String(city.prefix(1))
        let cities: [String] = known.map { Paths.name(of: $0).lowercased() }
        let nearest = Spelling.nearest(to: city, among: cities.filter { $0.hasBytePrefix(initial) })
        var remedy = "use \(example); \(table) lists all names"
        if let nearest, let index = cities.firstIndex(of: nearest) { remedy = "did you mean `\(known[index])`?" }
        return [places.fault(at: path, "there is no time zone `\(zone)`", remedy)]
    }
}

extension DatabaseSpec {
    /// The users' time zones whose rules MariaDB has to load, sorted by name.
    package var namedTimeZones: [String] {
        allUsers.compactMap(\.timezone).filter { !TimeZoneReader.isOffset($0) }.unique.sorted()
    }
}
