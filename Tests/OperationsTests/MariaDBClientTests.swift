import Engines
import Planning
import TestSupport
import Testing

@testable import DataStores

/// Loads with a client that keeps its input once that has ended.
@Suite(.patientTimeouts) struct MariaDBClientTests {
    @Test(arguments: [true, false])
    func `the client sees the end of a dump only if that is complete`(isComplete: Bool) async throws {
        let files = try ScratchDirectory()
        let client = MariaDBClient(Command("sh", ["-c", #"cat > "$0.part" && mv "$0.part" "$0""#, files["given"]]))
        let dump = Command("sh", ["-c", "printf 'DO 1;\\ngrüße'; exit \(isComplete ? 0 : 2)"])
        let loaded = try? await client.load(dump, through: DumpEditor())
        #expect((loaded != nil) == isComplete)
        let expected: String? = isComplete ? "DO 1;\ngrüße" : nil
        #expect(files.text("given") == expected)
    }

    @Test func `a failing client's status and message are passed on`() async throws {
        let client = MariaDBClient(Command("sh", ["-c", "head -n 1 > /dev/null; echo refused >&2; exit 7"]))
        let failure = await #expect(throws: JobFailure.self) {
            _ = try await client.load(Command("yes", ["INSERT INTO t VALUES (1);"]), through: DumpEditor())
        }
        #expect(failure?.status == 7)
        #expect(failure?.words == "refused")
    }
}
