package import Systems

/// All that `trivet db status` shows.
package struct DatabaseReport: Sendable, Codable {
    package var estate: String
    package var status: DatabaseStatus
    package var databases: [String] = []
    /// There, and not in the estate file.
    package var keptDatabases: [String] = []
    package var keptUsers: [String] = []
    /// Tables that are not replicated.
    package var alone: [String] = []
    /// The largest first, and 100 at most.
    package var withoutPrimaryKey: [KeylessTable] = []
    /// Why nothing is known of these.
    package var unlisted: String?

    /// A silent host is a problem of the estate, and here of the databases.
    package var problems: [String] {
        status.members.filter { $0.state == nil }.map { "\($0.host) does not answer" } + status.problems
    }
}
