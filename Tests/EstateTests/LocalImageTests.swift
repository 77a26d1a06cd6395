import Estate
import Testing

struct LocalImageTests {
    @Test func `an existing stack with an image that is built in place only gets a warning`() {
        let result = checked(["compose.yaml": "services: { web: { image: a, build: ., pull_policy: never } }"])
        let notes: String = result.notes.map(\.text).joined()
        #expect(result.faults.isEmpty)
        #expect(notes.contains("is in no registry"))
    }
}
