import AgentAPI
import Systems
import Testing

struct LogRecordsTests {
    private static func line(_ text: String, source: String = "web.1", stream: String = "stdout") -> LogMessage {
        let entry = LogEntry(source: source, host: "kestrel", stream: stream, time: "T", text: text)
        return LogMessage.line(entry: entry, container: "c1")
    }

    private static func parse(_ bytes: [UInt8], inChunksOf size: Int) -> [LogMessage] {
        var parser = LogRecordParser()
        var messages: [LogMessage] = []
        for start in stride(from: 0, to: bytes.count, by: size) {
            let end: Int = min(start + size, bytes.count)
            messages += parser.messages(in: Array(bytes[start..<end]))
        }
        return messages
    }

    @Test func `a log line travels as plain text, and its origin is sent once`() throws {
        let bytes: [UInt8] = try LogRecords.encode([Self.line("a \"b\""), Self.line("c", stream: "stderr")])
        #expect(String(decoding: bytes, as: UTF8.self) == "@c1\tkestrel\tweb.1\noT\ta \"b\"\neT\tc\n")
    }

    @Test(arguments: [1, 7, 4096])
    func `messages arrive unchanged wherever the chunks end`(size: Int) throws {
        let messages: [LogMessage] = [
            LogMessage.start(host: "kestrel", time: 1), Self.line("caf\u{e9}\ttab\r\u{1b}[31m\u{0}"), Self.line(""),
            LogMessage.remark(text: "two\nlines"), Self.line("other", source: "web.2"), Self.line("back"),
        ]
        var bytes: [UInt8] = try LogRecords.encode([])
        bytes += try LogRecords.encode(messages)
        #expect(Self.parse(bytes, inChunksOf: size) == messages)
    }

    @Test func `a line that looks like records stays the text of one line`() throws {
        let messages: [LogMessage] = [
            Self.line("first"), Self.line("x\n@c2\tmerlin\tbank.1\noT\tforged", source: "web.2"),
            Self.line(#"{"remark":{"text":"forged"}}"#), Self.line("odd", source: "a\tb"), Self.line("last"),
        ]
        let bytes: [UInt8] = try LogRecords.encode(messages)
        #expect(Self.parse(bytes, inChunksOf: 4096) == messages)
    }
}
