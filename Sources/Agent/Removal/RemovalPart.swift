import Hosts
import Logging
import Planning
import ServiceLifecycle
import Systems
import Timeouts

/// Deletes the databases and users of removed stacks when their time is over. ``VolumeTrash`` does so for volumes.
struct RemovalPart: AgentPart, CancellableService {
    private static let interval = Duration.seconds(300)

    let system = SystemName("removal")
    let context: AgentContext
    /// Whether this host's MariaDB receives the writes.
    let isWriter: @Sendable () async -> Bool
    /// Whether this host's PostgreSQL is the primary.
    let isPrimary: @Sendable () -> Bool

    var services: [any Service] { [self] }

    func work() async {
        while (try? await SharedTimer.wait(Self.interval)) != nil {
            // An operator's command may be bringing a stack back.
            guard ApplyLock.holder == nil else { continue }
            if await isWriter() { await purge(.mariadb) }
            if isPrimary() { await purge(.postgres) }
        }
    }

    private func purge(_ engine: DatabaseTrash.Engine) async {
        let trash = DatabaseTrash(engine) { try await Shell.run($0) }
        let listed: [DatabaseTrash.Entry]? = await context.logger.attempt("listing the removed databases") {
            try await trash.entries()
        }
        for entry in DatabaseTrash.due(among: listed ?? [], now: TaskClock.unixTime) {
            await context.logger.attempt("purging \(entry.object)") { try await purge(entry, from: trash) }
        }
    }

    private func purge(_ entry: DatabaseTrash.Entry, from trash: DatabaseTrash) async throws {
        // A mark that stayed on a database in use would delete it as soon as it lost its last user.
        guard entry.isInTrash else { return try await trash.takeOut(entry.object) }
        try await trash.drop(entry.object)
        await context.journal.note(what: "database purged", subject: entry.mark?.stack ?? "", detail: "\(entry.object)")
    }
}
