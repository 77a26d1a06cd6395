import Escaping
package import Estate
package import Planning

extension DatabaseTrash {
    /// Connects through the first member that responds.
    package static func open(_ engine: Engine, of estate: Estate, _ hosts: any HostAccess) async throws
        -> (trash: DatabaseTrash, entries: [Entry])
    {
        let ofMariaDB: [Host] = estate.database.map { DatabaseSystem.members(of: estate, $0) } ?? []
        let members: [String] = (engine == .mariadb ? ofMariaDB : estate.postgresMembers).map(\.name)
        let cluster: PostgresCluster? = estate.postgres.map { PostgresCluster($0, in: estate) }
        var failure = Failure(.unreachable, "no member of \(engine.rawValue) can be reached", next: "trivet db status")
        for host in members where hosts.reachable.contains(host) {
            let login: PostgresLogin = cluster.map { PostgresLogin(primaryOf: $0, from: host) } ?? PostgresLogin()
            let trash = DatabaseTrash(engine, login: login) { try await hosts.run($0, on: host) }
            do {
                let entries: [Entry] = try await trash.entries()
                return (trash, entries)
            } catch {
                failure = Failure.of(error, while: "listing the databases").on(host)
            }
        }
        throw failure
    }

    /// Returns the databases and users that the estate file names.
    package static func objects(in estate: Estate) -> [Object] {
        var all: [Object] = []
        for database in estate.database?.databases ?? [] { all.append(Object(.mariadb, database.name)) }
        for user in estate.database?.allUsers ?? [] { all.append(Object(.mariadb, user.name, isUser: true)) }
        for database in estate.postgres?.databases ?? [] { all.append(Object(.postgres, database.name)) }
        for user in estate.postgres?.allUsers ?? [] { all.append(Object(.postgres, user.name, isUser: true)) }
        return all
    }

    /// Refuses a plan that would give the data of a removed stack to whoever has taken its name.
    package static func obstacles(to plan: Plan, of estate: Estate, _ hosts: any HostAccess) async -> [Failure] {
        var entries: [Entry] = []
        var failures: [Failure] = []
        for engine in [Engine.mariadb, Engine.postgres] {
            let system: SystemName = engine == .mariadb ? DatabaseSystem.name : PostgresSystem.name
            // Nobody has access to the trash, so only a plan that changes users can lead there.
            let steps: [Plan.Step] = plan.steps.filter { $0.system == system && $0.isClusterAction }
            guard !steps.isEmpty else { continue }
            do {
                let opened = try await open(engine, of: estate, hosts)
                entries += opened.entries
            } catch {
                // A plan that sets a server up, or repairs it, must not need its response.
                guard opensExistingData(steps, of: engine, in: estate) else { continue }
                failures.append(Failure.of(error, while: "listing the databases"))
            }
        }
        return failures + obstacles(among: entries, to: estate)
    }

    /// Whether an engine's steps may give a user access to a database that the server already has.
    static func opensExistingData(_ steps: [Plan.Step], of engine: Engine, in estate: Estate) -> Bool {
        guard engine == .mariadb else {
            let changed: [String] = steps.filter { $0.change.action == .change }.map(\.resource.name)
            return changed.contains { $0.hasBytePrefix("role ") || $0.hasBytePrefix("database ") }
        }
        let ids: [String] = steps.map(\.resource.name)
        let names: [String] = estate.database?.databases.map(\.name) ?? []
        let areAllNew: Bool = names.allSatisfy { ids.contains(DatabaseAction.content(.make(database: $0)).id) }
        return !areAllNew && ids.contains { $0.hasBytePrefix("grant ") }
    }

    static func obstacles(among entries: [Entry], to estate: Estate) -> [Failure] {
        let wanted: [Object] = objects(in: estate)
        return entries.compactMap { (entry: Entry) -> Failure? in
            guard entry.isInTrash, let stack = entry.mark?.stack, wanted.contains(entry.object) else { return nil }
            let options: String = entry.object.isUser ? "--postgres --user " : ""
            return Failure(
                .refused,
                "\(entry.object) belongs to the removed stack \(stack), which can still be brought back",
                next: "choose another name, or run `trivet remove \(stack) --undo`. To delete it now, take it out of "
                    + "the estate file and run `trivet db drop \(options)\(entry.object.name)`"
            )
        }
    }
}
