import Engines
import Hosts
import Planning
import Synchronization
import Systems

/// Turns a dump into SQL. The programs that read foreign bytes run without privileges.
struct PostgresDumpReader: Sendable {
    typealias Source = @Sendable () async throws -> [UInt8]?

    let installation: PostgresInstallation
    /// Receives the messages of programs that have succeeded.
    let remark: @Sendable (String) -> Void

    /// Reads a dump in any of pg_dump's formats, which it tells by their first bytes. It may be compressed.
    func read(_ source: @escaping Source, into sink: PostgresLoader.Sink) async throws {
        var start: [UInt8] = []
        while start.count < 5, let piece = try await source() { start += piece }
        let unread = Mutex<[UInt8]?>(start)
        let whole: Source = {
            if let first = unread.withLock({ $0.take() }) { return first }
            return try await source()
        }
        let restore: [String] = [installation.path(of: "pg_restore"), "--create", "--file", "-"]
        switch DumpPacking(start: start) {
        case .gzip: try await read(whole, decompressedBy: ["gzip", "-dc"], into: sink)
        case .zstd: try await read(whole, decompressedBy: ["zstd", "-dcq"], into: sink)
        case .archive: try await convert(whole, by: restore, into: sink)
        case .tar: try await convert(whole, by: restore + ["--format", "tar"], into: sink)
        case nil: while let bytes = try await whole() { try await sink(bytes) }
        }
    }

    /// Dumps the database of another server.
    func read(server url: String, password: String, into sink: PostgresLoader.Sink) async throws {
        var dump = unprivileged([installation.path(of: "pg_dump"), "--no-password", "--create", "--dbname", url])
        dump.environment = ["PGPASSWORD": password, "PGCONNECT_TIMEOUT": "15"]
        try await read(outputOf: dump, into: sink)
    }

    func read(outputOf command: Command, into sink: PostgresLoader.Sink) async throws {
        try await check { try await Shell.read(from: command, onError: $0, onBytes: sink) }
    }

    /// Runs a program that must succeed. `body` gets the receiver of its messages, and returns its exit status.
    func check(_ body: (@escaping @Sendable (String) -> Void) async throws -> Int32) async throws {
        let errors = CollectedLines()
        let status = try await body { errors.add(String($0.prefix(400))) }
        let last = errors.all.suffix(8)
        let words: String = last.isEmpty ? "a program ended with status \(status)" : last.joined(separator: "\n")
        try JobFailure.check(status, words: words)
        last.forEach(remark)
    }

    private func read(_ source: @escaping Source, decompressedBy words: [String], into sink: PostgresLoader.Sink)
        async throws
    {
        try await BytePipe.connect { pipe in
            try await convert(source, by: words) { try await pipe.write($0) }
        } to: { pipe in
            try await read({ try await pipe.read() }, into: sink)
        }
    }

    private func convert(_ source: @escaping Source, by words: [String], into sink: PostgresLoader.Sink) async throws {
        try await check {
            try await Shell.filter(through: unprivileged(words), pieces: source, onError: $0, onBytes: sink)
        }
        // pg_restore stops reading before the end of an archive, but only that end shows that the input was whole.
        while try await source() != nil {}
    }

    private func unprivileged(_ words: [String]) -> Command {
        let rights = ["--reuid=65534", "--regid=65534", "--clear-groups", "--no-new-privs"]
        let environment: [String] = ["env", "--chdir=/"] + installation.environment + ["HOME=/nonexistent"]
        return Command("setpriv", rights + environment + words)
    }
}
