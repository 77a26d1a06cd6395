import Operations
import Planning
import Testing

@testable import Commands

struct ProgressBoardTests {
    private static let screen = StandardOutput.Size(rows: 24, columns: 80)

    private static func stack(_ number: Int) -> Plan.Step {
        Plan.Step(
            host: nil,
            system: SystemName("stacks"),
            resource: ResourceID(kind: "stack", name: "s\(number)"),
            change: Change(.create, "deploy"),
            stage: 0
        )
    }

    /// Starts three stacks together. The first keeps waiting, the second finishes with a warning, and the third fails.
    private static func play(stacks: Int, isTerminal: Bool) -> (board: ProgressBoard, lines: [String]) {
        let steps = (0..<stacks).map { stack($0) }
        let events: [Progress] = [
            .planned(steps), .started(steps[0]), .started(steps[1]), .started(steps[2]),
            .detail(steps[0], "waiting for migrate"), .detail(steps[1], "the image is missing"),
            .finished(steps[1], seconds: 0.3), .failed(steps[2], Failure(.failed, "refused")),
        ]
        var board = ProgressBoard(hosts: ["a"], isTerminal: isTerminal)
        let lines: [String] = events.compactMap { board.record($0, at: .zero) }
        return (board, lines)
    }

    @Test(arguments: [true, false])
    func `a terminal redraws the progress of a copy, and a pipe gets a line`(isTerminal: Bool) {
        var board = ProgressBoard(hosts: ["a"], isTerminal: isTerminal)
        _ = board.record(.started(Self.stack(0)), at: .zero)
        let line: String? = board.record(.note(host: nil, ProgressTicker.copying + "1 MiB of 2 MiB"), at: .zero)
        #expect((line == nil) == isTerminal)
    }

    @Test(arguments: [(27, false), (3, true)])
    func `a pipe and a short plan get a line for each step`(stacks: Int, isTerminal: Bool) {
        let (board, lines) = Self.play(stacks: stacks, isTerminal: isTerminal)
        let expected: [String] = [
            "estate    waiting for migrate", "estate    the image is missing",
            "estate  \(PlanText.mark(.create)) stack s1: deploy  (0.3 s)", "estate  ✗ stack s2: deploy failed",
        ]
        let live: [String] = isTerminal ? ["estate  … stack s0: deploy 0 s"] : []
        #expect(lines == expected)
        #expect(board.liveLines(at: .zero, size: Self.screen) == live)
        #expect(board.summary.isEmpty)
    }

    @Test func `a terminal counts the steps of a long plan, and keeps its warnings and failures`() {
        let (board, lines) = Self.play(stacks: 27, isTerminal: true)
        let live = board.liveLines(at: .seconds(7), size: Self.screen)
        #expect(lines == ["estate    the image is missing", "estate  ✗ stack s2: deploy failed"])
        #expect(live == ["estate  1 of 27 done, 1 failed", "estate  … s0: waiting for migrate 7 s"])
        #expect(board.summary == ["estate  1 step done, 1 failed"])
    }

    @Test func `rollouts share one live line, which is escaped and fits the terminal`() {
        var board = Self.play(stacks: 27, isTerminal: true).board
        let events: [Progress] = [
            .finished(Self.stack(0), seconds: 1), .note(host: nil, "s0: waiting for web 0 of 1"),
            .note(host: nil, "s1: waiting for \u{1b}[2J and more"),
        ]
        let lines: [String] = events.compactMap { board.record($0, at: .zero) }
        let small = StandardOutput.Size(rows: 2, columns: 36)
        #expect(lines.isEmpty)
        #expect(board.liveLines(at: .zero, size: Self.screen).count == 2)
        #expect(board.liveLines(at: .zero, size: small) == ["estate  … s1: waiting for ^[[2J 0 s"])
    }
}
