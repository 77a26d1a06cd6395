package import Engines
import Hosts
package import Planning
import Synchronization
import Timeouts

/// Takes SQL on its way to a client or a file.
struct SQLSink: Sendable {
    let write: @Sendable ([UInt8]) async throws -> Void

    /// Passes on the output of a command, and throws with its last messages if it fails.
    func pass(outputOf command: Command) async throws {
        let errors = CollectedLines()
        let status = try await Shell.read(from: command, onError: { errors.add($0) }) { try await self.write($0) }
        try JobFailure.check(status, words: Failure.tail(errors.text))
    }
}

/// The `mariadb` client, through which every dump is loaded.
///
/// When its input ends, the client runs the last statement even if that is incomplete. It therefore sees the end only
/// after its source has succeeded, and is killed in any other case.
package struct MariaDBClient: Sendable {
    /// The seconds for which a dump may deliver nothing.
    private static let longestStall: Double = 3600

    private var command: Command
    private var tolerance = LoadErrors.Tolerance.nothing
    private var warn: @Sendable (String) -> Void = { _ in }

    /// - Parameter command: a client that runs no commands of its own and sends no files.
    package init(_ command: Command) { self.command = command }

    /// - Parameter login: the client's first options.
    init(login: [String], password: String? = nil, database: String) {
        // The first two keep a dump from making the client run a program or read a file. Without the character set,
        // SQL that lacks `SET NAMES` would be read in the host's locale.
        let options = [
            "--binary-mode", "--local-infile=0", "--max-allowed-packet=256M", "--default-character-set=utf8mb4",
            "--database=\(database)",
        ]
        command = Command("mariadb", login + options, environment: password.map { ["MYSQL_PWD": $0] } ?? [:])
    }

    /// Returns a client that goes on after certain errors, and reports them to `warn`.
    func tolerating(_ tolerance: LoadErrors.Tolerance, warn: @escaping @Sendable (String) -> Void) -> MariaDBClient {
        var client = self
        client.command.arguments.append("--force")
        client.tolerance = tolerance
        client.warn = warn
        return client
    }

    /// Runs the SQL that `body` writes.
    ///
    /// - Throws: the error of `body`, or a ``JobFailure`` with MariaDB's message.
    func load(_ body: (SQLSink) async throws -> Void) async throws {
        let errors = LoadErrors(tolerating: tolerance, warn: warn)
        // The client must not outlive this process, whose death would look like the end of the input.
        let words = ["--pdeathsig=KILL", command.executable] + command.arguments
        let status = try await Shell.write(
            to: Command("setpriv", words, environment: command.environment),
            killsOnError: true,
            onOutput: { _ in },
            onError: { errors.read($0) }
        ) { input in
            let sink = SQLSink { bytes in
                try errors.check()
                try await input.write(bytes)
            }
            try await body(sink)
        }
        try errors.check(status: status)
    }

    /// Runs the output of a dump, and returns the editor that has read it.
    ///
    /// - Throws: a ``JobFailure`` with the message of the dump or of MariaDB.
    @discardableResult
    package func load(_ dump: Command, through editor: DumpEditor) async throws -> DumpEditor {
        let isMoving = Atomic(false)
        return try await withHardDeadline(seconds: TimeoutFactor.stretch(Self.longestStall)) { () -> DumpEditor in
            var editor = editor
            let errors = CollectedLines()
            try await self.load { sink in
                let status = try await Shell.read(from: dump, onError: { errors.add($0) }) { bytes in
                    isMoving.store(true, ordering: .relaxed)
                    try await sink.write(editor.read(bytes))
                }
                // A dump with `--force` also fails if it has only left something out.
                if self.tolerance != .anything { try JobFailure.check(status, words: Failure.tail(errors.text)) }
                try await sink.write(editor.ending)
            }
            return editor
        } onExpiry: {
            Failure(
                .timeout,
                "the load of a dump made no progress for an hour and was stopped",
                next: "check what the database servers were waiting for, then run the same command again"
            )
        } isExtended: {
            isMoving.exchange(false, ordering: .relaxed)
        }
    }

    /// Returns the fields of a query's only row, with the client's escapes. They may be in any encoding.
    func row(of query: String) async throws -> [ArraySlice<UInt8>] {
        var client = command
        client.arguments += ["--batch", "--skip-column-names", "--execute=\(query)"]
        var output: [UInt8] = []
        let status = try await Shell.read(from: client, onError: { _ in }) { output += $0 }
        try JobFailure.check(status)
        return output.dropLast().split(separator: UInt8(ascii: "\t"), omittingEmptySubsequences: false)
    }
}
