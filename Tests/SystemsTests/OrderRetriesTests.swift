import Planning
import Systems
import Testing

@Suite struct `A failed certificate order` {
    private func retries(_ looks: [(seconds: Int, records: Set<String>)]) -> [Bool] {
        var retries = OrderRetries(ownAddresses: ["203.0.113.1"])
        return looks.map { retries.shouldRetry("a.example", records: $0.records, now: .seconds($0.seconds)) }
    }

    @Test(arguments: [[], ["198.51.100.1"]] as [Set<String>])
    func `is repeated once, as soon as the name leads to a host`(before: Set<String>) {
        let here: Set = ["203.0.113.1"]
        #expect(
            retries([(0, before), (3, before), (6, here), (9, here), (9000, here)]) == [
                false, false, true, false, false,
            ]
        )
    }

    @Test func `is repeated at most once an hour for a name whose other addresses keep changing`() {
        let looks = [0, 3, 6, 3000, 3700].map { (seconds: $0, records: Set(["address \($0)"])) }
        #expect(retries(looks) == [false, true, false, false, true])
    }

    @Test func `waits until all name servers agree, and follows an alias`() async {
        func records(_ answers: [String: String]) async -> Set<String>? {
            await NameRecords { command in
                let answer = answers.first { command.arguments.last?.contains("records \($0.key) ") == true }
                return CommandResult(status: answer == nil ? 9 : 0, output: answer?.value ?? "")
            }.records(of: "a.example", known: nil)
        }
        #expect(await records(["a.example": "203.0.113.1\n\n"]) == nil)
        #expect(await records(["a.example": "\n\n"]) == [])
        #expect(await records(["a.example": "b.test.\nb.test.\n", "b.test": "203.0.113.1\n"]) == ["203.0.113.1"])
        #expect(await records([:]) == nil)
    }
}
