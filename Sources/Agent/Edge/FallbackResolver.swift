import Glibc
import Hosts
import Logging
import Systems
import Timeouts

/// Responds to the DNS queries that a hung agent leaves in its socket. It runs in a process of its own.
///
/// It borrows the socket for only a moment at a time, so that the port is free once the agent has stopped.
/// See docs/internals/edge.md, "While the agent hangs".
struct FallbackResolver: Sendable {
    let socketNote: String
    let tasks: LastKnownTasks
    let logger: Logger
    private let note = FileCache<SharedDescriptor?>()

    func run() async throws {
        while true {
            try await TaskClock.sleep(for: .seconds(1))
            do {
                try await serveWhileStuck()
            } catch {
                logger.error("cannot borrow the agent's socket", metadata: ["problem": "\(error)"])
                try await TaskClock.sleep(for: .seconds(300))
            }
        }
    }

    private func serveWhileStuck() async throws {
        guard try oldestQuery() != nil, try await isQueueStuck(for: .milliseconds(250)) else { return }
        logger.warning("the agent does not respond to Caddy, so the stand-in takes over")
        var lastStuck = TaskClock.now
        while TaskClock.now - lastStuck < Duration.seconds(5) {
            guard try await isQueueStuck(for: .milliseconds(20)) else { continue }
            try await serveOneLease()
            lastStuck = TaskClock.now
        }
    }

    private func isQueueStuck(for duration: Duration) async throws -> Bool {
        let before = try oldestQuery()
        try await TaskClock.sleep(for: duration)
        let after = try oldestQuery()
        return before != nil && before == after
    }

    private func serveOneLease() async throws {
        let confirmed: LastKnownTasks.Lease?? = await answer(within: 2) { await tasks.confirm() }
        guard let lease = confirmed ?? nil, TaskClock.now < lease.end else {
            logger.warning("the guards and tasks cannot be confirmed in time, so requests wait for the agent")
            return try await TaskClock.sleep(for: .milliseconds(500))
        }
        guard let descriptor = try borrowSocket() else { return }
        defer { close(descriptor) }
        let board = SharedRoutingTable()
        board.put(lease.table)
        while TaskClock.now < lease.end {
            ResolverService.answerAll(descriptor, board, until: lease.end)
            try await TaskClock.sleep(for: .milliseconds(2))
        }
    }

    /// Returns the first waiting query, and leaves it in the socket.
    private func oldestQuery() throws -> [UInt8]? {
        guard let descriptor = try borrowSocket() else { return nil }
        defer { close(descriptor) }
        var buffer = [UInt8](repeating: 0, count: 512)
        let flags = Int32(MSG_PEEK) | Int32(MSG_DONTWAIT)
        let count = unsafe recv(descriptor, &buffer, 512, flags)
        return count < 0 ? nil : Array(buffer[..<count])
    }

    private func borrowSocket() throws -> Int32? {
        let shared = note.value(of: socketNote) { HostFile.json(SharedDescriptor.self, at: socketNote) }
        return try shared?.duplicate()
    }
}
