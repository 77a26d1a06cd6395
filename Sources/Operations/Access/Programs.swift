import Hosts
package import Planning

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
}
