import Estate
import FoundationEssentials
import Planning

extension PostgresDriver {
    /// Converts a single member's data to the major version of its new Debian release. The old data stays in use until
    /// the copy is complete, and is then kept.
    func upgrade(_ host: String, from old: Int, to new: Int) async throws {
        let client = PostgresClient(PostgresLogin(), run: runner(on: host))
        try await awaitServer(on: host)
        if goal.estate.backup != nil { try await backUp(client.filledDatabases(), through: host) }
        try await convert(on: host, from: old, to: new)
        try await run(PostgresCommands.startPatroni(version: new), on: host, "starting Patroni failed")
        try await awaitServer(on: host)
        await work.report("collecting the statistics for query plans, which an upgrade does not keep")
        var analysis = client.login.command("vacuumdb", ["--all", "--analyze-only", "--quiet"])
        analysis.timeout = 86_400
        try await run(analysis, on: host, "PostgreSQL was upgraded, but `vacuumdb --all --analyze-only` failed")
        guard goal.estate.backup != nil else { return }
        // The old base backups do not work with the new version.
        try await work.hosts.ask(BackupsAPI.request, [BackupItem(.postgresBase)], of: [host])
    }

    private func convert(on host: String, from old: Int, to new: Int) async throws {
        let what = "PostgreSQL \(old) could not be upgraded, and keeps running"
        let next = "correct that, and apply again: see docs/guides/postgres.md#grow-and-upgrade"
        await work.report("converting a copy of the data")
        try await work.hosts.run(PostgresCommands.convert(from: old, to: new), on: host, what, next: next)
        do {
            try await adjustCopy(on: host)
            try await changeEtcd(through: host) { try await $0.deleteAllKeys() }
            try await configure(isStrict: false, through: host)
        } catch {
            try await run(PostgresCommands.giveUpCopy(from: old, to: new), on: host, "starting Patroni failed")
            let cause = Failure.of(error)
            throw Failure(cause.kind, what, host: host, words: cause.words ?? cause.what, next: next)
        }
        try await run(
            PostgresCommands.switchVersion(from: old, to: new),
            on: host,
            "switching to the converted data failed"
        )
    }

    /// Does the work that `pg_upgrade` leaves to the operator, before any application uses the copy.
    private func adjustCopy(on host: String) async throws {
        var installation = PostgresInstallation()
        installation.sockets = installation.home
        let copy = PostgresClient(PostgresLogin(installation), run: runner(on: host))
        for database in try await copy.contents().databases where database.allowsConnections {
            await work.report("updating the extensions and collations of \(database.name.visible)")
            for name in try await copy.query(PostgresStatements.outdatedExtensions, in: database.name) {
                try await copy.perform(.updateExtension(name, database: database.name))
            }
            try await copy.query(PostgresStatements.renewCollations, in: database.name, within: 86_400)
        }
    }

    private func backUp(_ databases: [String], through host: String) async throws {
        let items = databases.map { BackupItem(.postgres, $0) }
        let requests = try await work.hosts.ask(BackupsAPI.request, items, of: [host])
        let next = "see `trivet backup`, then run `trivet apply` again"
        try await wait(for: "the backups of PostgreSQL", within: .seconds(300), next: next) {
            let backups = try await work.hosts.ask(BackupsAPI.estate, of: [host])
            let missing = requests.filter { (backups.saved($0.item) ?? .distantPast) < $0.since }
            for request in missing {
                guard let failed = backups.failure(of: request.item), failed.began >= request.since else { continue }
                let what = "PostgreSQL was not upgraded, because the backup of \(request.item.name) failed"
                throw Failure(.failed, what, words: failed.problem, next: next)
            }
            let isRunning = backups.records.contains(where: \.isRunning)
            return missing.first.map { .waiting("the backup of \($0.item.name)", isMoving: isRunning) } ?? .done(())
        }
    }
}
