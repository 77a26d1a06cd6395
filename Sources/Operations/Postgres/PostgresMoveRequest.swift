import Escaping
import Estate
import Planning
import Systems

/// The arguments of `trivet db move`, and the decisions that follow from them. It performs no I/O.
package struct PostgresMoveRequest: Sendable {
    /// The state that an earlier attempt may have left.
    struct Progress: Sendable, Equatable {
        /// The direction of an unfinished move that keeps the stack stopped.
        var pending: PendingSwap.MoveDirection?
        /// Whether the Swarm has the database's service.
        var hasService: Bool
        var estateHasData: Bool
    }

    private static let guide = "docs/guides/postgres.md#move-a-stacks-own-database"

    let service: String
    private let database: String?
    let containerDatabase: String?
    let isBack: Bool

    package init(service: String, database: String?, containerDatabase: String?, isBack: Bool) {
        self.service = service
        self.database = database
        self.containerDatabase = containerDatabase
        self.isBack = isBack
    }

    var stack: String { service.bytes(before: "_") }

    var reversed: Self {
        Self(service: service, database: database, containerDatabase: containerDatabase, isBack: !isBack)
    }

    /// Returns the estate's database, once the stack's files are ready for the move.
    func database(of files: Stack, in estate: Estate) throws -> String {
        let faults = faults(in: files, estate: estate)
        guard faults.isEmpty else { throw Failures(all: faults) }
        // The files from before a move may use another database, so only the namesake is a safe guess for them.
        let used = files.databases(in: estate).filter { $0.kind == .postgres && (!isBack || $0.name == stack) }.map(
            \.name
        )
        guard let name = database ?? (used.count == 1 ? used.first : nil) else {
            let what = "the files of the stack \(stack) do not tell which of the estate's databases is meant"
            throw Failure(.invalid, what, next: "trivet db move \(service) DATABASE\(isBack ? " --back" : "")")
        }
        let known = estate.postgres?.databases.map(\.name) ?? []
        guard known.contains(name) else { throw Failure.unknown("the estate has no database", [name], among: known) }
        return name
    }

    private func faults(in files: Stack, estate: Estate) -> [Failure] {
        guard let name = service.bytes(after: "_") else {
            return [
                Failure(.invalid, "\(service) is a stack", next: "name its database's service, such as \(service)_db")
            ]
        }
        let hasService = files.services.contains { $0.name == name }
        guard !isBack else {
            let what = "the files of the stack \(stack) have no service \(name)"
            return hasService ? [] : [Failure(.invalid, what, next: "restore the files from before the move")]
        }
        let address = estate.network.service
        // Every service has the entry that resolves the name, so that entry shows nothing.
        let isRedirected = ([files.text] + files.attachments.map(\.content)).contains { content in
            let text = content.reveal().replacingBytes("\"\(DatabaseHost.entry(at: address))\"", with: "")
            return text.containsBytes(address) || text.containsBytes(DatabaseHost.name)
        }
        let leftover = Failure(
            .invalid,
            "the files of the stack \(stack) still have the service \(name)",
            next: "remove it there, and run the same command again: see \(Self.guide)"
        )
        let undirected = Failure(
            .invalid,
            "the files of the stack \(stack) do not lead to the estate's PostgreSQL at \(address)",
            next:
                "use \(DatabaseHost.name) as the database's host, or give the application `extra_hosts: [\"\(name):\(address)\"]`"
        )
        return (hasService ? [leftover] : []) + (isRedirected ? [] : [undirected])
    }

    func command(for database: String) -> String {
        let options = (containerDatabase.map { ["--name", $0] } ?? []) + (isBack ? ["--back"] : [])
        return (["trivet db move", service, database] + options.map(Quote.shell)).joined(separator: " ")
    }

    /// Returns the services to stop. It refuses a stack that could keep writing, or keep no record of the move.
    ///
    /// - Parameter deployed: the stack's services in the Swarm, without its jobs.
    func clients(among deployed: [ServiceChange.Service]) throws -> [String] {
        let clients = deployed.filter { $0.name != service }
        if let global = clients.first(where: { $0.replicas == nil }) {
            let what = "\(global.name) is a global service, which cannot be stopped while the data moves"
            throw Failure(.refused, what, next: "deploy the stack without it first, and add it again after the move")
        }
        guard !clients.isEmpty else {
            let next = "pause the database's clients, and copy it with `trivet db load`"
            throw Failure(.refused, "the Swarm has no application in the stack \(stack)", next: next)
        }
        return clients.map(\.name)
    }

    /// Returns the record that keeps the stack stopped until the move has finished.
    func swap(of database: String) -> PendingSwap {
        .move(isBack ? .back : .toEstate, of: service, in: stack, command: command(for: database))
    }

    /// Returns whether the data still has to be copied. If not, the stack only has to be deployed and started.
    ///
    /// A move that is turned around halfway copies nothing, because the application has never used its destination.
    func needsCopy(of database: String, after progress: Progress) throws -> Bool {
        switch (isBack, progress.pending) {
        case (false, .back?) where progress.estateHasData, (true, .toEstate?) where progress.hasService: return false
        case (false, _) where progress.hasService, (true, _) where progress.estateHasData: return true
        case (false, .toEstate?) where progress.estateHasData, (true, .back?) where progress.hasService: return false
        case (false, _):
            let next = "if its data has not moved yet, put the service back, deploy the stack, and start again"
            throw Failure(.refused, "the Swarm has no service \(service)", next: next)
        case (true, _):
            throw Failure(.refused, "the estate's database \(database) has no data to move", next: "trivet db status")
        }
    }
}
