import Hosts
import Planning
import Testing

extension EndToEnd.MovingIn {
    @Test func `an old server's six applications move in through failures, and visitors lose nothing`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            let moving = Command(
                "\(UnderTest.project)/bench/moving",
                [],
                environment: TestLab.surroundings(lab.name),
                timeout: 2400
            )
            let result = try await Shell.run(moving)
            for line in result.lines where line.contains("longest wait") { print("drill: \(line)") }
            result.expect(0).says("the old server is empty")
        }
    }
}
