import Escaping
import FoundationEssentials
import Glibc
import Planning

/// One change of the estate at a time. The kernel lets go when the process ends, however it ends.
package actor ApplyLock {
    private let path: String
    private var descriptor: Int32?

    private static let usual = "/run/trivet/apply.lock"

    init(path: String = usual) { self.path = path }

    /// Who has it now. The lock is not tried, since that would refuse somebody who takes it at the same moment.
    package static var holder: LockHolder? {
        let holder = HostFile.read(usual).flatMap { try? JSONDecoder().decode(LockHolder.self, from: Data($0)) }
        let place = "/proc/\(holder?.process ?? 0)/fd"
        let open = (try? FileManager.default.contentsOfDirectory(atPath: place)) ?? []
        return open.contains { (try? FileManager.default.destinationOfSymbolicLink(atPath: "\(place)/\($0)")) == usual }
            ? holder : nil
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
        guard let holder else { return Failure(.locked, "somebody is at work here", next: LockHolder.wait) }
        return holder.refusal(at: Date.now, host: other.host, runs: holder.process.map(Descendants.words) ?? [])
    }
}

extension LockHolder {
    static let wait = "wait until that is done, then run the same command again"

    /// What somebody else is told.
    ///
    /// - Parameter runs: the programs that the holder waits for.
    func refusal(at now: Date, host: String?, runs: [String]) -> Failure {
        let what = "\(who) has been at work here since \(since) (`\(self.what)`)"
        // Nobody is shown how to end what was begun just now.
        guard let process, let host, let since = try? Date(since, strategy: .iso8601),
            now.timeIntervalSince(since) >= 300
        else { return Failure(.locked, what, next: Self.wait) }
        return Failure(
            .locked,
            what,
            words: runs.isEmpty ? "no program runs for it on this host" : "runs: \(runs.joined(separator: ", "))",
            next: """
                wait until that is done; if nobody works there any more, `trivet host shell \(host) -- kill \(process)` ends it. \
                Then run the same command again: it goes on from what it finds
                """
        )
    }
}

/// The programs that a process waits for, which are those it began and that began no other.
enum Descendants {
    /// Such as `docker stack deploy`: a program's other arguments may be secret.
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
