import Escaping

/// Parses and validates the estate's `timezone`.
package enum TimeZoneReader {
    /// The table of time zones in the package tzdata. It omits old names such as `US/Eastern`, which Debian 13 lacks.
    package static let table = "/usr/share/zoneinfo/zone.tab"
    private static let example = "a region and a city, such as `timezone: Europe/Stockholm`, or `UTC`"

    static func read(_ cursor: Cursor) -> String? {
        cursor.text(example, where: isName, { "`\($0)` is not a valid time zone" })
    }

    private static func isName(_ text: String) -> Bool {
        !text.isEmpty && text.utf8.allSatisfy { Names.isAlphanumeric($0) || "/_-".utf8.contains($0) }
    }

    /// Reports a time zone that the table lacks, because the C library would silently use UTC in its place.
    static func faults(of estate: Estate, files: FileSource, places: KeyPositions) -> [Fault] {
        guard let zone = estate.timezone, zone != "UTC", zone != "Etc/UTC", let text = files.timeZoneTable() else {
            return []
        }
        let rows: [String] = text.splitBytes(at: "\n").filter { !$0.hasBytePrefix("#") }
        let known: [String] = rows.compactMap { $0.splitBytes(at: "\t").dropFirst(2).first }
        guard !known.isEmpty else {
            return [places.fault(at: "timezone", "this machine has no \(table)", "install the package tzdata")]
        }
        guard !known.contains(zone) else { return [] }
        let city = Paths.name(of: zone).lowercased()
        let initial = String(city.prefix(1))
        let cities: [String] = known.map { Paths.name(of: $0).lowercased() }
        let nearest = Spelling.nearest(to: city, among: cities.filter { $0.hasBytePrefix(initial) })
        var remedy = "use \(example); \(table) lists all names"
        if let nearest, let index = cities.firstIndex(of: nearest) { remedy = "did you mean `\(known[index])`?" }
        return [places.fault(at: "timezone", "there is no time zone `\(zone)`", remedy)]
    }
}
