import Glibc
import Planning
import Testing

@testable import Commands

struct StandardOutputTests {
    @Test func `what a full disk does not take is a failure in the system's words`() {
        let disk = unsafe open("/dev/full", O_WRONLY)
        defer { close(disk) }
        let failure = StandardOutput.failure(Terminal.write("the line that brings the estate back", to: disk))
        #expect((failure as? Failure)?.words == "No space left on device")
    }

    @Test func `a reader that has gone ends the command without a word`() {
        #expect((StandardOutput.failure(EPIPE) as? SilentExit)?.status == 141)
    }
}
