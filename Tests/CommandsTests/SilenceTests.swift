import Testing

@testable import Commands

struct `Long work without output` {
    private func working(isTerminal: Bool) -> Silence {
        var silence = Silence(isTerminal: isTerminal)
        silence.depth = 1
        return silence
    }

    @Test func `a pipe gets a line at least every two seconds`() {
        var silence = working(isTerminal: false)
        let lines: [String] = (1...60).compactMap { silence.notice(at: .milliseconds($0 * 100)) }
        #expect(lines == ["still working (2 s)\n", "still working (4 s)\n", "still working (5 s)\n"])
        #expect(silence.end(at: .seconds(6)) == "")
    }

    @Test func `a terminal erases the notice before the next message`() {
        var silence = working(isTerminal: true)
        #expect(silence.notice(at: .seconds(2)) == "\r\u{1b}[Kstill working (2 s)")
        #expect(silence.end(at: .seconds(3)) == "\r\u{1b}[K")
        #expect(silence.end(at: .seconds(3)) == "")
        #expect(silence.notice(at: .seconds(4)) == nil)
    }

    @Test func `an open prompt and a command that does no work are left alone`() {
        var prompting = working(isTerminal: true)
        prompting.isPrompting = true
        var idle = Silence(isTerminal: true)
        #expect(prompting.notice(at: .seconds(9)) == nil)
        #expect(idle.notice(at: .seconds(9)) == nil)
    }
}
