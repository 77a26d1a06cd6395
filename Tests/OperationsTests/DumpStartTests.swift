import Glibc
import Planning
import TestSupport
import Testing

@testable import Operations

struct DumpStartTests {
    @Test func `a file that is no dump is refused without a host, and every file stays unread`() async throws {
        let refusals: [String: String?] = [
            "<html>": "a is not an SQL dump; forum was not changed", "-- dump": nil, "PGDMP\u{1}": nil, "": nil,
        ]
        try await Folder.with { folder in
            for (text, refusal) in refusals {
                try folder.write("a", text)
                let descriptor: Int32 = unsafe open("\(folder.path)/a", O_RDONLY | O_CLOEXEC)
                defer { close(descriptor) }
                var failure: Failure?
                do { try DumpStart.check(descriptor, named: "a", for: "forum") } catch { failure = error as? Failure }
                #expect(failure?.what == refusal)
                #expect(lseek(descriptor, 0, SEEK_CUR) == 0)
            }
        }
    }
}
