import EngineTypes
import Foundation
import Hosts
import Planning
import Synchronization
import TestSupport
import Testing

@testable import DataStores
@testable import Estate
@testable import Systems

/// A server with the database `forum`, its reader and a repository.
struct SavedPostgres {
    let server: LocalPostgres
    let repository: Repository
    var spec = PostgresSpec(
        members: 1,
        databases: [
            .init(
                name: "forum",
                owner: .init(name: "forum", password: SecretReference("")),
                extensions: ["earthdistance"]
            )
        ],
        users: [.init(name: "reporter", password: SecretReference(""), reads: ["forum"])]
    )

    static func with(_ body: (SavedPostgres) async throws -> Void) async throws {
        let settings = "archive_mode = always\narchive_command = 'sh ../archive.sh %p %f'\nmin_wal_size = 32MB"
        let prepare = """
            cat > ../archive.sh << 'END'
            \(PostgresCommands.archiver)END
            sed -i '1i local all +\(PostgresNames.loaders) scram-sha-256' pg_hba.conf

            """
        try await LocalPostgres.with(settings: settings, prepare: prepare) { server in
            let estate = SavedPostgres(server: server, repository: try Repository())
            defer { estate.repository.remove() }
            try server.directory.write(["cluster.json": estate.cluster.text])
            try await estate.applyContents()
            try await body(estate)
        }
    }

    var cluster: PostgresCluster {
        var estate = Estate(name: "tern", hosts: [Host(name: "kestrel", ssh: .local, address: "127.0.0.1")])
        estate.postgres = spec
        return PostgresCluster(spec, in: estate)
    }

    var installation: PostgresInstallation {
        var installation = PostgresInstallation()
        (installation.programs, installation.home, installation.sockets) = (server.programs, server.home, server.home)
        (installation.user, installation.group) = (LocalPostgres.user, LocalPostgres.user)
        (installation.config, installation.environment) = (server.directory["cluster.json"], server.environment)
        return installation
    }

    var client: PostgresClient { PostgresClient(PostgresLogin(installation)) { try await Shell.run($0) } }

    func missingActions() async throws -> [PostgresContentAction] {
        PostgresContentAction.all(from: try await client.contents(withExtensionsOf: ["forum"]), to: spec, cluster)
    }

    func applyContents() async throws {
        for action in try await missingActions() { try await client.perform(action) }
    }

    func run(_ job: BackupJob) async throws -> BackupRecord {
        if !HostFile.exists(repository.place) { try await repository.make() }
        var places = repository.places
        (places.postgres, places.root) = (installation, server.directory.path)
        return try await repository.record(job, places: places)
    }

    func restore(as name: String, until: Date? = nil) async throws -> BackupRecord {
        let snapshot = try #require(try await repository.snapshots().first { $0.tags == ["pg/forum"] })
        return try await run(
            .restore(BackupRestore(item: BackupItem(.postgres, "forum"), snapshot: snapshot, into: name, until: until))
        )
    }

    /// Loads a file as `trivet db load` does.
    func load(_ file: String, as name: String) async throws {
        let loader = PostgresLoader(
            client: client,
            setup: try #require(cluster.databases["forum"]),
            host: "kestrel",
            log: JobLog { _ in }
        )
        // The first piece is too short to show the dump's format.
        let bytes = try #require(HostFile.read(file))
        let pieces = Mutex<[[UInt8]]>([Array(bytes.prefix(1)), Array(bytes.dropFirst())].filter { !$0.isEmpty })
        let source: PostgresDumpReader.Source = { pieces.withLock { $0.isEmpty ? nil : $0.removeFirst() } }
        try await loader.create(name) { sink in try await reader.read(source, into: sink) }
    }

    /// Returns the SQL that `trivet db move --back` sends to a container.
    func unload() async throws -> [UInt8] {
        var transfer = PostgresTransfer(from: .estate(database: "forum"), to: .output, on: "kestrel")
        transfer.installation = installation
        var sql: [UInt8] = []
        try await transfer.read(by: reader, in: HostJobContext()) { sql += $0 }
        return sql
    }

    private var reader: PostgresDumpReader { PostgresDumpReader(installation: installation) { print($0) } }
}
