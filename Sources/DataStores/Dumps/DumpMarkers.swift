import Glibc
import Hosts
import Planning

/// The files that dump jobs share with each other and with a ``DumpSignal``. A restart of the host removes them.
struct DumpMarkers {
    enum Mark: String {
        /// The stack's services have stopped.
        case stopped
        /// The restore has either begun to swap or been cancelled, whichever claimed this first.
        case decided
    }

    let root: String

    private var directory: String { "\(root)/run/trivet-dumps" }

    /// Runs `body` with a directory that exists only for as long as the job runs.
    func withJobDirectory<Value>(_ name: String, in context: JobContext, _ body: (String) async throws -> Value)
        async throws -> Value
    {
        try HostFile.makeDirectory(directory, mode: 0o700)
        return try await context.withDirectory("\(directory)/\(name)") { try await body("\(directory)/\(name)") }
    }

    func has(_ mark: Mark, _ job: String) -> Bool { HostFile.exists("\(directory)/\(job)/\(mark.rawValue)") }

    /// Sets a mark atomically. Returns false if it was already set, or if the job has ended.
    func claim(_ mark: Mark, of job: String) throws -> Bool {
        let path = "\(directory)/\(job)/\(mark.rawValue)"
        if unsafe mkdir(path, 0o700) == 0 { return true }
        guard errno == EEXIST || errno == ENOENT else { throw HostFile.systemFailure("creating \(path)") }
        return false
    }

    /// This file lets the next dump of a service be much smaller than the previous one.
    func acceptance(of service: String) -> String { "\(directory)/accept.\(service)" }

    func acceptSmallerDump(of service: String) throws {
        try HostFile.makeDirectory(directory, mode: 0o700)
        try HostFile.write(acceptance(of: service), [])
    }

    /// This file exists while a restore changes the current data, and names the backup of that data. It is tied to the
    /// container, because restoring the volume instead also repairs the data.
    func unfinishedRestore(on server: ContainerServer) -> String { "\(root)/run/trivet-loading.\(server.container)" }
}
