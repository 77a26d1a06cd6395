import Glibc
import Planning
import Synchronization
import Testing

@testable import Hosts

@Suite struct `A command that runs while it makes progress` {
    @Test func `the deadline is extended until a check finds no progress`() async {
        let checks = Atomic(0)
        let expired = Failure(.timeout, "too late")
        let (never, hold) = AsyncStream.makeStream(of: Void.self)
        defer { hold.finish() }
        await #expect(throws: expired) {
            try await withHardDeadline(
                seconds: 0.001,
                { for await _ in never {} },
                onExpiry: { expired },
                isExtended: { checks.add(1, ordering: .relaxed).newValue < 5 }
            )
        }
        let count = checks.load(ordering: .relaxed)
        #expect(count == 5)
    }

    @Test func `a command outlives its timeout while a grandchild works`() async throws {
        let script = "timeout 5 cat /dev/zero > /dev/null; echo finished"
        let result = try await Shell.run(Command("sh", ["-c", script], timeout: 2).whileProgressing)
        #expect(result.lines == ["finished"])
    }

    @Test func `a busy command without the option is stopped at its timeout`() async {
        let failure = await #expect(throws: Failure.self) {
            try await Shell.run(Command("sha256sum", ["/dev/zero"], timeout: 0.1))
        }
        #expect(failure?.kind == .timeout)
    }

    @Test func `a command that only waits is stopped`() async {
        let failure = await #expect(throws: Failure.self) {
            try await Shell.run(Command("sleep", ["infinity"], timeout: 0.1).whileProgressing)
        }
        #expect(failure?.what.contains("made no progress") == true)
    }

    @Test func `keep-alive messages and timers are not progress`() {
        #expect(!ProcessActivity(cpuSeconds: 0.2, bytes: 20_000).showsProgress(since: ProcessActivity(), over: 600))
    }

    @Test func `a slow download is progress`() {
        #expect(ProcessActivity(bytes: 5_000_000).showsProgress(since: ProcessActivity(), over: 600))
    }

    @Test func `removing files is progress although no bytes move`() {
        #expect(ProcessActivity(cpuSeconds: 3).showsProgress(since: ProcessActivity(), over: 600))
    }

    @Test func `the work of a finished child still counts`() async throws {
        try await Shell.check(Command("dd", ["if=/dev/zero", "of=/dev/null", "bs=1M", "count=500"]))
        #expect(ProcessActivity.of(tree: getpid()).bytes > 1e9)
    }
}
