package import Estate
import Hosts
import Planning
import Synchronization
package import Systems
import Workspace

/// Loads SQL into a database from a file or from another server.
package struct DatabaseLoading: Workflow {
    package enum Source: Sendable {
        /// An open file descriptor, with its size if known, its compression format and its name for messages.
        case file(Int32, total: Int?, form: DatabaseLoad.Form, name: String)
        case server(DatabaseSource, password: Secret)
    }

    package let context: OperationContext
    let database: String
    /// The host on which the MariaDB client runs.
    let host: Host
    let client: Command
    let source: Source

    func run() async throws {
        let interrupts = dialogue.catchInterrupts()
        let report: LoadReport
        let script: String
        let pieces: @Sendable () async -> [UInt8]?
        switch source {
        case .file(let descriptor, let total, let form, _):
            report = LoadReport(total: total, line: dialogue.makeProgressLine())
            script = DatabaseLoad.script(form, into: client)
            let input = LoadInput(descriptor: descriptor, end: form == .plain ? DatabaseLoad.mark : "")
            pieces = { await input.next(report, stopping: { interrupts.stopping }) }
        case .server(let server, let password):
            report = LoadReport(total: nil, line: dialogue.makeProgressLine())
            script = DatabaseLoad.script(from: server, into: client)
            let line = Mutex<[UInt8]?>(Array("\(password.reveal())\n".utf8))
            pieces = {
                if let line = line.withLock({ $0.take() }) { return line }
                // Keep standard input open, because closing it cancels the load.
                while !interrupts.stopping, (try? await Task.sleep(for: .milliseconds(200))) != nil {}
                return nil
            }
        }
        let command = workspace.connector.command(for: host, script: script)
        let status = try await programs.feed(command, pieces: pieces) { report.read($0) }
        report.line.finish()
        guard !interrupts.stopping else {
            throw Failure(.interrupted, "interrupted after \(report.summary)", next: Self.again)
        }
        guard status == 0 else { throw failure(status, report) }
        say("loaded \(name) into \(database): \(report.summary)")
    }

    private var name: String {
        switch source {
        case .file(_, _, _, let name): name
        case .server(let server, _): "\(server)"
        }
    }

    private static let again =
        "run the same command to start over (the data loaded so far stays, and a dump replaces its own tables)"

    private func failure(_ status: Int32, _ report: LoadReport) -> Failure {
        let after = "after \(report.summary)"
        let words = report.words
        switch status {
        case DatabaseLoad.Status.cutOff:
            return Failure(.failed, "the transfer to the host was cut off \(after)", host: host.name, next: Self.again)
        case DatabaseLoad.Status.noSource:
            return Failure(
                .refused,
                "\(name) could not be read \(after)",
                host: host.name,
                words: words,
                next: Self.again
            )
        case DatabaseLoad.Status.damaged:
            return Failure(
                .invalid,
                "\(name) is damaged \(after), or its format does not match its file extension",
                words: words,
                next: Self.again
            )
        case DatabaseLoad.Status.noProgram:
            return Failure(
                .refused,
                "zstd is missing on the host, so the dump cannot be decompressed",
                host: host.name,
                next:
                    "run `trivet apply` to install it, or decompress the file locally: zstd -dc FILE | trivet db load \(database)"
            )
        case 255:
            return Failure(
                .unreachable,
                "the connection was lost \(after)",
                host: host.name,
                words: words,
                next: Self.again
            )
        default:
            return Failure(
                .refused,
                "MariaDB rejected the SQL \(after)",
                host: host.name,
                words: words,
                next: "\(Self.again); if you trust the dump, add --root to load it as MariaDB's root"
            )
        }
    }
}

extension DatabaseClient {
    package func load(_ source: DatabaseLoading.Source, into database: String, asRoot: Bool, isAgreed: Bool)
        async throws
    {
        let host = try server(try await status())
        try dialogue.agree(
            "The dump will replace tables of the same names in \(database). Load it?",
            otherwise: "nothing was loaded",
            unless: isAgreed
        )
        let login = asRoot ? ["--no-defaults", "--socket=\(DatabaseNames.socket)"] : login(owning: database)
        // These options keep a dump from making the client run a program or read a file on the host.
        let client = Command(
            "mariadb",
            login + ["--binary-mode", "--local-infile=0", "--max-allowed-packet=256M", database]
        )
        try await DatabaseLoading(context: context, database: database, host: host, client: client, source: source)
            .run()
    }
}
