import Engines
import Escaping
package import Hosts
package import Planning
import Systems

/// The part of `trivet db load` and `trivet db move` that runs on a host. It copies one database as SQL.
///
/// Its events are the numbers of bytes that it has copied since the last. It replies with the programs' warnings.
package struct PostgresTransfer: HostJob {
    package enum Source: Sendable, Codable {
        /// The job's data stream, which is a dump in any of pg_dump's formats.
        case input
        case server(url: String, password: String)
        /// The command that prints a container's database.
        case container(Command)
        /// A database of the estate, as SQL for a stack's own server.
        case estate(database: String)
    }

    package enum Target: Sendable, Codable, Equatable {
        /// A new database, which gets the owner and the extensions of one in the estate file.
        case estate(like: String, name: String)
        /// The command that runs SQL in a container.
        case container(Command)
        /// The job's standard output, for a transfer on another host.
        case output
    }

    package typealias Fault = PostgresFault
    package static let name = "postgres-transfer"

    private let source: Source
    private let target: Target
    private let host: String
    var installation = PostgresInstallation()

    /// - Parameter host: the name of the host that runs the job. It must be a member to use a database of the estate.
    package init(from source: Source, to target: Target, on host: String) {
        self.source = source
        self.target = target
        self.host = host
    }

    package func run(in job: HostJobContext<Int>) async throws -> [String] {
        let remarks = CollectedLines()
        let reader = PostgresDumpReader(installation: installation) { remarks.add($0) }
        do {
            // A job that writes to its caller notices from that when the caller has left.
            if target == .output {
                try await write(by: reader, in: job)
            } else {
                try await job.whileAttended { try await write(by: reader, in: job) }
            }
        } catch let failure as JobFailure {
            throw PostgresFault(words: failure.words)
        }
        return Array(remarks.all.prefix(1000))
    }

    private func write(by reader: PostgresDumpReader, in job: HostJobContext<Int>) async throws {
        switch target {
        case .output: try await read(by: reader, in: job) { try StandardStreams.write($0) }
        case .container(let command):
            try await reader.check { onError in
                try await Shell.write(to: command, onOutput: { _ in }, onError: onError) { input in
                    try await read(by: reader, in: job) { try await input.write($0) }
                }
            }
        case .estate(let database, let name):
            let member = try PostgresMember(host, installation)
            guard let setup = member.cluster.databases[database] else {
                throw JobFailure("the hosts do not know the database \(database) yet; run `trivet apply`")
            }
            let loader = PostgresLoader(client: member.primary, setup: setup, host: host, log: JobLog(reader.remark))
            do {
                try await loader.create(name) { sink in try await read(by: reader, in: job, into: sink) }
            } catch let failure as JobFailure where failure.status == BackupCommands.Status.present {
                throw JobFailure("the database \(name) already exists")
            }
        }
    }

    /// Passes the source's SQL to `target`, and reports the progress.
    func read(by reader: PostgresDumpReader, in job: HostJobContext<Int>, into target: PostgresLoader.Sink)
        async throws
    {
        var unreported = 0
        var lastReport = ContinuousClock.now
        func sink(_ bytes: [UInt8]) async throws {
            try await target(bytes)
            unreported += bytes.count
            guard lastReport.duration(to: .now) >= .milliseconds(500) else { return }
            job.report(unreported)
            (unreported, lastReport) = (0, .now)
        }
        switch source {
        case .input:
            var check = DumpGuard(longestLine: DumpGuard.postgresLine)
            try await reader.read(job.read) { bytes in
                if let refusal = check.read(bytes) { throw PostgresFault(refusal) }
                try await sink(bytes)
            }
        case .server(let url, let password): try await reader.read(server: url, password: password, into: sink)
        case .container(let command): try await reader.read(outputOf: command, into: sink)
        case .estate(let database):
            let member = try PostgresMember(host, installation)
            let dump = PostgresStore.dump(of: database, by: member.primary.login)
            var filter = PostgresLoadFilter(owner: member.cluster.databases[database]?.owner ?? database)
            try await reader.read(outputOf: dump) { try await sink(filter.read($0)) }
            try await sink(filter.finish())
        }
    }
}

/// The reason why a ``PostgresTransfer`` has failed.
package struct PostgresFault: Error, Codable {
    package enum Cause: Sendable, Codable {
        /// The source server is newer than this host's pg_dump.
        case newerServer
        /// The archive is newer than this host's pg_restore.
        case newerArchive
        /// The dump needs an extension that Trivet does not offer.
        case unavailableExtension
        /// The dump needs an extension that the estate file does not list.
        case missingExtension
        case missingRole
        /// The input does not begin like SQL, or has an endless line.
        case noDump
        case other
    }

    /// PostgreSQL's programs have the same exit status for all causes, so these words in their messages tell them apart.
    private static let marks: KeyValuePairs<String, Cause> = [
        "server version mismatch": .newerServer, "unsupported version": .newerArchive,
        "cannot install the extension": .unavailableExtension, "extension": .missingExtension,
        "ERROR:  role ": .missingRole,
    ]

    package let cause: Cause
    package let words: String

    init(words: String) {
        cause = Self.marks.first { words.containsBytes($0.key) }?.value ?? .other
        self.words = words
    }

    init(_ refusal: DumpGuard.Refusal) {
        cause = .noDump
        switch refusal {
        case .noSQL: words = "the input is neither SQL nor an archive of pg_dump"
        case .utf16: words = "the input is UTF-16 text, which PostgreSQL cannot read"
        case .longLine: words = "a line has more than \(DumpGuard.postgresLine >> 30) GiB, the limit of a row"
        }
    }
}
