package import Estate
import FoundationEssentials

/// The agent's settings for checking that a file, page or table changes regularly.
package struct FreshnessWatch: Sendable, Equatable, Codable {
    package var name: String
    package var source: Freshness
    /// The maximum allowed age, in seconds.
    package var within: Int
    /// The database user that runs the watch's query.
    package var user: String?
    /// True if the query runs on PostgreSQL, and nil otherwise.
    package var isPostgres: Bool?

    static func text(of estate: Estate) -> String {
        let watches = (estate.monitoring?.watches ?? []).compactMap { watch -> FreshnessWatch? in
            guard case .freshness(let source, let within) = watch.check else { return nil }
            var settings = FreshnessWatch(name: watch.name, source: source, within: within)
            guard case .query(let database, _) = source else { return settings }
            let postgresUser = estate.postgres?.database(named: database)?.owner.name
            settings.user = postgresUser ?? estate.database?.databases.first { $0.name == database }?.owner.name
            settings.isPostgres = postgresUser == nil ? nil : true
            return settings
        }
        return JSONEncoder.fileText(watches)
    }
}
