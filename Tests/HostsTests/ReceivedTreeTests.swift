import Planning
import Testing

@testable import Hosts

@Suite struct ReceivedTreeTests {
    @Test func `a link may go up only at its start, and only to the top of the copy`() {
        for target in ["a", "./a/b", "..", "../a", "..a"] { #expect(ReceivedTree.staysInside(target, depth: 1)) }
        for target in ["/a", "../..", "../../a", "a/../b", "./../a", "a/.."] {
            #expect(!ReceivedTree.staysInside(target, depth: 1))
        }
    }

    @Test func `an error on a worker thread reaches the caller`() async {
        let hasFailed: Bool = await blocking {
            let workers = WorkerThreads(count: 2)
            do {
                try workers.add { throw Failure(.failed, "the disk is full") }
                try workers.finish()
                return false
            } catch {
                return true
            }
        }
        #expect(hasFailed)
    }
}
