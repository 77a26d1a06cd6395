package import Systems

/// The data that `trivet db status` shows.
package struct DatabaseReport: Sendable, Codable {
    package var estate: String
    package var status: DatabaseStatus
    package var databases: [String] = []
    /// The databases that exist on the server but are not in the estate file.
    package var keptDatabases: [String] = []
    package var keptUsers: [String] = []
    /// Tables that are not replicated.
    package var alone: [String] = []
    /// The 100 largest tables without a primary key, largest first.
    package var withoutPrimaryKey: [KeylessTable] = []
    /// The error, if the server's databases and tables could not be listed.
    package var unlisted: String?

    /// The cluster's problems, plus one for each member whose host does not respond.
    package var problems: [String] {
        status.members.filter { $0.state == nil }.map { "\($0.host) does not respond" } + status.problems
    }
}
