package import Estate
import Planning
package import Platform
package import Systems

/// Finds a database host that is available to run SQL statements.
extension MariaDBStore {
    package static func spec(of estate: Estate) throws -> DatabaseSpec {
        guard let spec = estate.database else {
            throw Failure(
                .invalid,
                "the estate has no databases",
                next: "add `database:` to the estate file; see docs/guides/databases.md"
            )
        }
        return spec
    }

    package static func status(in estate: EstateStatus) throws -> DatabaseStatus {
        guard let database = estate.database else {
            throw Failure(.failed, "the database is not set up on the hosts yet", next: "trivet apply")
        }
        return database
    }

    /// Returns a host whose database server is available, or throws if there is none.
    ///
    /// - Parameter isReader: whether to avoid the first database host, which receives all writes by default.
    package static func server(_ status: DatabaseStatus, of estate: Estate, isReader: Bool = false) throws -> Host {
        let synced = status.members.filter { $0.state?.isSynced == true }
        guard let member = isReader ? synced.last : synced.first, let host = estate.host(named: member.host) else {
            throw Failure(.refused, "no database member is available", next: "trivet db status")
        }
        return host
    }

    func server(via access: StoreAccess) async throws -> String {
        try Self.server(Self.status(in: await access.status(.mariadb)), of: access.estate).name
    }
}
