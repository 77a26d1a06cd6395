import Hosts
package import Planning

/// Runs programs on the operator's machine. Data that is too large for a session goes to hosts this way, through `ssh`.
package protocol Programs: Sendable {
    func run(_ command: Command) async throws -> CommandResult
    /// Passes on each line of both outputs, and returns the exit status.
    func follow(_ command: Command, onLine: @escaping @Sendable (String) async -> Void) async throws -> Int32
    /// Writes pieces to the input until there is none, passes on each line of errors, and returns the exit status.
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
