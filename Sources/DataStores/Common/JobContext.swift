import Estate
import Hosts
import Planning
import Systems

/// Everything that a ``DataStore`` needs while it runs a backup job on a host.
package struct JobContext: Sendable {
    let request: BackupJobRequest
    let log: JobLog

    var settings: BackupSettings { request.settings }
    var places: JobPlaces { request.places }
    var repository: ResticRepository { ResticRepository(program: places.restic, log: log) }

    func volumeConfig() throws -> VolumeConfig {
        guard let config = request.volumes else { throw JobFailure("the host has no storage settings") }
        return config
    }

    /// Runs a command that must succeed, and copies its output to the log.
    func run(_ command: Command) async throws {
        try await log.follow(command)
    }

    /// Runs `body` with a new, empty directory, and deletes that afterwards. An interrupted job may have left it behind.
    func withDirectory<Value>(_ path: String, _ body: () async throws -> Value) async throws -> Value {
        try await removeTree(path)
        try HostFile.makeDirectory(HostFile.parent(of: path))
        try HostFile.makeDirectory(path, mode: 0o700)
        return try await withCleanup(body) { try? await removeTree(path) }
    }

    func removeTree(_ path: String) async throws {
        try await run(Command("rm", ["-rf", "--one-file-system", "--", path]))
    }

    /// Throws unless a directory has room for so many bytes. A full disk would stop everything that writes to it.
    func requireRoom(_ bytes: Int, in directory: String) throws {
        let free = try FileSystem.facts(directory).available
        guard bytes >= free else { return }
        throw JobFailure(
            BackupCommands.Status.noRoom,
            "\(ByteCount.text(bytes)) are needed, but only \(ByteCount.text(free)) are free"
        )
    }
}

/// Runs `body` and then `cleanup`, even if the job has been stopped.
package func withCleanup<Value>(
    _ body: () async throws -> Value,
    cleanup: @escaping @Sendable () async -> Void
) async throws -> Value {
    let outcome = await Result.of(body)
    // An unstructured task does not inherit the cancellation.
    await Task { await cleanup() }.value
    return try outcome.get()
}
