import Escaping
import FoundationEssentials
import Glibc
import Planning

/// A file lock that allows only one command at a time to change the host. The kernel releases it when the process exits
/// for any reason.
package actor ApplyLock {
    private let path: String
    private var descriptor: Int32?

    private static let usual = "/run/trivet/apply.lock"

    init(path: String = usual) { self.path = path }

    /// The current holder of the lock. It is found through `/proc`, because testing the lock could make another command
    /// fail to take it.
    package static var holder: LockHolder? {
        let holder = HostFile.read(usual).flatMap { try? JSONDecoder().decode(LockHolder.self, from: Data($0)) }
        let place = "/proc/\(holder?.process ?? 0)/fd"
        let open = (try? FileManager.default.contentsOfDirectory(atPath: place)) ?? []
        return open.contains { (try? FileManager.default.destinationOfSymbolicLink(atPath: "\(place)/\($0)")) == usual }
            ? holder : nil
    }

    /// Locks this host until the process exits, for a job that must outlive the operator's session.
    ///
    /// - Parameter path: another lock file to use instead of the estate's.
    package static func takeUntilExit(_ holder: LockHolder, path: String? = nil) async throws {
        try HostFormat.refuse(above: Program.currentFormat)
        try await ApplyLock(path: path ?? usual).take(holder)
    }

    func take(_ holder: LockHolder) throws {
        guard descriptor == nil else { return }
        try HostFile.makeDirectory(HostFile.parent(of: path))
        let opened = unsafe open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard opened >= 0 else { throw HostFile.systemFailure("opening \(path)") }
        guard flock(opened, LOCK_EX | LOCK_NB) == 0 else {
            Glibc.close(opened)
            throw held(from: holder)
        }
        var noted = holder
        noted.since = Date.now.ISO8601Format()
        noted.process = getpid()
        let text = Array(try JSONEncoder().encode(noted))
        ftruncate(opened, 0)
        _ = unsafe text.withUnsafeBytes { unsafe pwrite(opened, $0.baseAddress, text.count, 0) }
        descriptor = opened
    }

    private func held(from other: LockHolder) -> Failure {
        let holder = HostFile.read(path).flatMap { try? JSONDecoder().decode(LockHolder.self, from: Data($0)) }
        guard let holder else {
            return Failure(.locked, "another trivet command has locked this host", next: LockHolder.wait)
        }
        return holder.refusal(at: Date.now, host: other.host, runs: holder.process.map(Descendants.words) ?? [])
    }
}

extension LockHolder {
    static let wait = "wait until the other command has finished, then run the same command again"

    /// Builds the error for a command that finds the lock already held.
    ///
    /// - Parameter runs: the programs that the holder waits for.
    func refusal(at now: Date, host: String?, runs: [String]) -> Failure {
        let what = "\(who) has held the lock on this host since \(since) (`\(self.what)`)"
        // Suggest killing the holder only after it has held the lock for five minutes.
        guard let process, let host, let since = try? Date(since, strategy: .iso8601),
            now.timeIntervalSince(since) >= 300
        else { return Failure(.locked, what, next: Self.wait) }
        return Failure(
            .locked,
            what,
            words: runs.isEmpty
                ? "the lock holder is running no program on this host" : "running: \(runs.joined(separator: ", "))",
            next: """
                wait until the other command has finished. If it was abandoned, stop it with `trivet host shell \(host) -- kill \(process)`. \
                Then run the same command again to continue from the current state
                """
        )
    }
}

/// Finds the programs that a process is waiting for, which are the leaves of its process tree.
enum Descendants {
    /// Returns shortened command lines, such as `docker stack deploy`. Other arguments are omitted because they may be
    /// secret.
    static func words(of process: Int32) -> [String] {
        children(of: process).flatMap { child in
            let below = words(of: child)
            return below.isEmpty ? [shown(HostFile.text("/proc/\(child)/cmdline") ?? "")] : below
        }
    }

    static func shown(_ commandLine: String) -> String {
        let words = commandLine.split(separator: "\0")
        let program = words.first?.splitBytes(at: "/").last ?? "?"
        let verbs = words.dropFirst().filter { $0.allSatisfy { $0.isLowercase && $0.isASCII } }.prefix(2).map(
            String.init
        )
        return ([program] + verbs).joined(separator: " ")
    }

    private static func children(of process: Int32) -> [Int32] {
        let threads = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/\(process)/task")) ?? []
        return threads.flatMap { thread in
            (HostFile.text("/proc/\(process)/task/\(thread)/children") ?? "").split(separator: " ").compactMap {
                Int32($0)
            }
        }
    }
}
