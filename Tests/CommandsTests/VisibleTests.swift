import Testing

@testable import Commands

struct VisibleTests {
    @Test func `what containers write to a terminal is shown, not obeyed`() {
        #expect(Terminal.visible("a\u{1b}]0;owned\u{7}\tb\u{9b}", isTerminal: true) == "a^[]0;owned^G\tb\u{FFFD}")
        #expect(Terminal.visible("a\u{1b}[1m", isTerminal: false) == "a\u{1b}[1m")
    }

    @Test func `of what a terminal obeys only our own colours and line feeds reach it`() {
        let text = "\u{1b}[31m✗\u{1b}[0m a\u{1b}]52;c;x\u{7}\r\nb\u{1b}[2Jc\u{1b}"
        #expect(Terminal.sanitized(text) == "\u{1b}[31m✗\u{1b}[0m a^[]52;c;x^G\nb^[[2Jc^[")
    }
}
