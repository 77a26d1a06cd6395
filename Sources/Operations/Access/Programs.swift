import Hosts
package import Planning
import Synchronization

/// Runs programs on the operator's machine. Large transfers to hosts use this to run their own `ssh` process.
package protocol Programs: Sendable {
    func run(_ command: Command) async throws -> CommandResult
    /// Runs a program, passes on each line of standard output and standard error, and returns the exit status.
    func follow(_ command: Command, onLine: @escaping @Sendable (String) async -> Void) async throws -> Int32
    /// Runs a program and writes `pieces` to its standard input until that returns nil. It passes on each line of
    /// standard error, and returns the exit status.
    func feed(
        _ command: Command,
        pieces: @escaping @Sendable () async -> [UInt8]?,
        onLine: @escaping @Sendable (String) async -> Void
    ) async throws -> Int32
    /// Runs a program with a short input, passes on its output and each line of standard error, and returns the exit
    /// status.
    func read(
        from command: Command,
        input: [UInt8],
        onLine: @escaping @Sendable (String) -> Void,
        onBytes: ([UInt8]) async throws -> Void
    ) async throws -> Int32
}

struct LocalPrograms: Programs {
    func run(_ command: Command) async throws -> CommandResult { try await Shell.run(command) }

    func follow(_ command: Command, onLine: @escaping @Sendable (String) async -> Void) async throws -> Int32 {
        try await Shell.follow(command, onLine: onLine)
    }

    func feed(
        _ command: Command,
        pieces: @escaping @Sendable () async -> [UInt8]?,
        onLine: @escaping @Sendable (String) async -> Void
    ) async throws -> Int32 { try await Shell.feed(command, pieces: pieces, onLine: onLine) }

    func read(
        from command: Command,
        input: [UInt8],
        onLine: @escaping @Sendable (String) -> Void,
        onBytes: ([UInt8]) async throws -> Void
    ) async throws -> Int32 {
        let unsent = Mutex<[UInt8]?>(input)
        let pieces: @Sendable () async throws -> [UInt8]? = { unsent.withLock { $0.take() } }
        return try await Shell.filter(through: command, pieces: pieces, onError: onLine, onBytes: onBytes)
    }
}
