import Engines
import Estate
import Hosts
import Planning
import Systems

/// Saves the dump of the database server in a stack's container.
struct DumpBackup {
    let item: BackupItem
    let context: JobContext

    private var markers: DumpMarkers { DumpMarkers(root: context.places.root) }

    func run() async throws {
        let server = try await ContainerServer.find(item.service, in: context)
        guard !HostFile.exists(markers.unfinishedRestore(on: server)) else {
            let remedy = "repeat the restore, or restart the service to accept the data"
            throw JobFailure("a restore of \(item.service) did not finish, so its data may be incomplete: \(remedy)")
        }
        try? await server.discardLoad()
        let previous = try await previousSize()
        try await save(from: server, progress: context.log.say) { try requirePlausible($0, previousSize: previous) }
    }

    /// Saves a dump if it is complete and `approve` does not throw. Returns the client's warnings.
    @discardableResult
    func save(
        from server: ContainerServer,
        progress: @escaping @Sendable (String) -> Void = { _ in },
        approve: (DumpContents) throws -> Void = { _ in }
    ) async throws -> [String] {
        try await markers.withJobDirectory("save", in: context) { directory in
            // restic takes the end of its input for the end of the dump, even if this process has crashed. The saving
            // step therefore kills restic first, unless this file exists.
            let approval = "\(directory)/approved"
            var saving = StackDumps.save(item, estate: context.settings.estate, ifApprovedBy: approval)
            saving.environment["RESTIC"] = context.places.restic
            var warnings: [String] = []
            let status = try await Shell.write(to: saving, onOutput: progress, onError: context.log.say) { input in
                var filter = DumpFilter(mode: .copy)
                do {
                    warnings = try await server.read("dump") { try await input.write(filter.read($0)) }
                } catch let failure as JobFailure {
                    throw JobFailure(BackupCommands.Status.incompleteDump, failure.words)
                }
                guard let contents = filter.contents else { throw JobFailure(BackupCommands.Status.incompleteDump) }
                try approve(contents)
                try HostFile.write(approval, [])
            }
            try JobFailure.check(status)
            return warnings
        }
    }

    /// The size of the latest dump, or 0 if there is none or the operator has accepted a smaller one.
    private func previousSize() async throws -> Int {
        let acceptance = markers.acceptance(of: item.service)
        guard !HostFile.exists(acceptance) else {
            try HostFile.remove(acceptance)
            return 0
        }
        guard try await !context.repository.snapshots(of: item).isEmpty else { return 0 }
        return try await context.repository.size(of: .latest(item))
    }

    /// Throws if the server seems to have lost its data. Such dumps would make the good ones expire.
    private func requirePlausible(_ dump: DumpContents, previousSize: Int) throws {
        let service = item.service
        guard dump.tables > 0 else {
            let remedy = "check that it has its volume, or turn it off under the stack's `dumps`"
            throw JobFailure(BackupCommands.Status.implausible, "the server in \(service) has no tables: \(remedy)")
        }
        guard dump.size * 2 < previousSize else { return }
        let change = "from \(ByteCount.text(previousSize)) to \(ByteCount.text(dump.size))"
        let remedy = "if no data is missing, run `trivet backup run dump/\(service) --accept-smaller`"
        throw JobFailure(
            BackupCommands.Status.implausible,
            "the dump has shrunk \(change), so it was not saved: \(remedy)"
        )
    }
}
