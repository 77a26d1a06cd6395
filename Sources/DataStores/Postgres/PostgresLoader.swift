import Engines
import Escaping
import Estate
import Hosts
import Planning
import Systems

/// Creates a database from a dump. It gets its name only once the whole dump has been loaded.
///
/// The dump runs as the database's owner, because a superuser would run the application's functions with all rights.
struct PostgresLoader: Sendable {
    typealias Sink = ([UInt8]) async throws -> Void

    let client: PostgresClient
    /// The owner, the other users and the extensions of the new database.
    let setup: PostgresCluster.Database
    /// The host that loads. Each has its own temporary name for a target, which its next attempt cleans up.
    let host: String
    let log: JobLog

    /// - Parameter source: passes the dump's bytes to its argument.
    func create(_ target: String, from source: (Sink) async throws -> Void) async throws {
        try await refuseIfFilled(target)
        let loading = PostgresNames.loadingPrefix + Digest.sha256("\(host) \(target)").prefix(12)
        let displaced = "\(loading)_empty"
        for name in [loading, displaced] { try await client.drop(database: name) }
        try await withCleanup {
            try await client.provide(loading, as: setup)
            try await client.query(extensionHelper, in: loading)
            try await run(source, in: loading)
            try await client.query("DROP SCHEMA trivet_load CASCADE;", in: loading)
            // Without statistics the first queries are slow, but the data is whole.
            _ = try? await client.query("ANALYZE;", in: loading, as: setup.owner, within: 86_400)
            try await client.addExtensions(setup.extensions, to: loading)
            try await publish(loading, as: target, displacing: displaced)
        } cleanup: {
            try? await client.drop(database: loading)
        }
    }

    /// Returns whether the target exists, which it may only while it is empty.
    @discardableResult
    private func refuseIfFilled(_ target: String) async throws -> Bool {
        guard try await client.contents().database(named: target) != nil else { return false }
        guard try await client.isEmpty(target) else { throw JobFailure(BackupCommands.Status.present) }
        return true
    }

    private func publish(_ loading: String, as target: String, displacing displaced: String) async throws {
        // The load can take hours, in which an application may have created its tables.
        guard try await refuseIfFilled(target) else { return try await client.rename([(loading, target)]) }
        try await client.rename([(target, displaced), (loading, target)])
        guard try await !client.isEmpty(displaced) else { return try await client.drop(database: displaced) }
        let kept = "\(target.prefix(40))_displaced_\(loading.suffix(6))"
        try await client.rename([(displaced, kept)])
        log.warn("an application wrote to \(target) just before it was restored; that data is kept in \(kept)")
    }

    private func run(_ source: (Sink) async throws -> Void, in database: String) async throws {
        var filter = PostgresLoadFilter()
        let errors = CollectedLines()
        let command = client.login.script(in: database, as: setup.owner)
        let status = try await Shell.write(to: command, onOutput: { _ in }, onError: errors.add) { input in
            // The restricted mode keeps the dump from making psql run a program. Only this key would end it.
            let key = Digest.hex((0..<16).map { _ in UInt8.random(in: 0...255) })
            // The commit that renames the database waits for all of these.
            try await input.write("\\restrict \(key)\nSET synchronous_commit = off;\n")
            try await source { bytes in
                let sql = filter.read(bytes)
                guard !filter.hasSeveralDatabases else {
                    throw JobFailure("the dump has several databases; make one of a single database with `pg_dump`")
                }
                try await input.write(sql)
            }
            try await input.write(filter.finish())
        }
        try JobFailure.check(status, words: errors.all.suffix(5).map { String($0.prefix(400)) }.joined(separator: "\n"))
        if let defect = filter.defect { throw JobFailure(defect) }
        for line in errors.all { line.bytes(after: "WARNING:  ").map(log.warn) }
    }

    /// Lets the owner create those of Trivet's extensions that need a superuser, and fill their tables.
    ///
    /// An extension's script could call the owner's functions with all rights, so the dump must not have created any.
    private var extensionHelper: String {
        let known = PostgresExtension.all.map(Quote.postgresString).joined(separator: ", ")
        return """
            CREATE SCHEMA trivet_load;
            GRANT USAGE ON SCHEMA trivet_load TO \(Quote.postgresName(setup.owner));
            CREATE FUNCTION \(PostgresLoadFilter.extensionFunction)(wanted text, place text) RETURNS void
            LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
            DECLARE filled regclass;
            BEGIN
              IF wanted NOT IN (\(known)) THEN RAISE 'Trivet cannot install the extension %', wanted; END IF;
              IF session_user IN (SELECT pg_get_userbyid(proowner) FROM pg_proc UNION SELECT pg_get_userbyid(typowner) FROM pg_type
                UNION SELECT pg_get_userbyid(oprowner) FROM pg_operator)
              THEN RAISE 'the extension % must come before the other objects of the dump', wanted; END IF;
              EXECUTE format('CREATE EXTENSION IF NOT EXISTS %I WITH SCHEMA %I', wanted, place);
              FOR filled IN SELECT unnest(extconfig) FROM pg_extension WHERE extname = wanted LOOP
                EXECUTE format('GRANT SELECT, INSERT, UPDATE ON %s TO %I', filled, session_user);
              END LOOP;
            END $$;
            """
    }
}
