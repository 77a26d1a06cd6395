import Estate
import Hosts
import Planning
import TestSupport
import Testing

@Suite struct FrameTests {
    @Test func `a request round-trips through a frame, including its secrets`() throws {
        let content = SealedText(parts: [.text("a="), .secret(name: "s", Secret("hidden"))])
        let frame = try Frame.encode(SessionRequest.observe([.file(File("/x", content))]))
        #expect(try Frame.length(frame.prefix(4)) == frame.count - 4)
        let back: SessionRequest = try Frame.decode(Array(frame.dropFirst(4)))
        guard case .observe(let resources) = back, case .file(let file) = resources.first else {
            Issue.record("it is something else")
            return
        }
        #expect(file.content.reveal() == "a=hidden")
        #expect(file.content.shown == "a=[secret s]")
    }

    @Test(arguments: ["", "a\t\"caf\u{e9}\"\u{0}\n"])
    func `a chunk of a response travels as it is, without JSON`(text: String) throws {
        let frame: [UInt8] = try Frame.encodeReply(Numbered<SessionReply>(70_000, SessionReply.chunk(text)))
        #expect(try Frame.length(frame.prefix(4)) == frame.count - 4)
        #expect(Array(frame.dropFirst(9)) == Array(text.utf8))
        let back: Numbered<SessionReply> = try Frame.decodeReply(Array(frame.dropFirst(4)))
        guard case .chunk(let received) = back.message else {
            Issue.record("it is something else")
            return
        }
        #expect(back.number == 70_000)
        #expect(received == text)
    }

    @Test func `stray text in a session is rejected as a frame header`() {
        #expect(throws: Failure.self) { try Frame.length(Array("Welc".utf8)) }
    }

    @Test(arguments: [
        (
            SSHTarget.remote(user: "root", host: "203.0.113.1", port: 2222),
            ["-l", "root", "-p", "2222", "--", "203.0.113.1"]
        ),
        (.remote(user: nil, host: "kestrel", port: nil), ["--", "kestrel"]),
    ])
    func `ssh gets the target and trusts only pinned host keys`(target: SSHTarget, words: [String]) {
        let connector = Connector(directory: "/nowhere")
        let host = Host(name: "k", ssh: target, address: "10.0.0.1")
        let arguments = connector.command(for: host, script: "true").arguments
        #expect(Array(arguments.dropLast().suffix(words.count)) == words)
        #expect(arguments.contains("StrictHostKeyChecking=yes"))
        #expect(arguments.contains("UserKnownHostsFile=\"/nowhere/known_hosts\""))
    }

    @Test func `this machine is reached without ssh`() {
        let host = Host(name: "box", ssh: .local, address: "127.0.0.1")
        #expect(Connector(directory: "/nowhere").command(for: host, script: "true").executable == "sh")
    }
}

@Suite(.patientTimeouts) struct ShellTests {
    @Test func `a command's output, errors and status come back`() async throws {
        let result = try await Shell.run(Command("sh", ["-c", "cat; echo bad >&2; exit 3"], input: "in"))
        #expect(result == CommandResult(status: 3, output: "in", errors: "bad\n"))
    }

    @Test func `a program that exits without reading its input does not kill the caller`() async throws {
        for _ in 1...20 {
            let result = try await Shell.run(Command("false", input: String(repeating: "text\n", count: 200_000)))
            #expect(result.status == 1)
        }
    }

    @Test(.testClock) func `a command that does not end is stopped`() async throws {
        TestClock.current.expireTimeouts(upTo: .seconds(1))
        let failure = await #expect(throws: Failure.self) {
            try await Shell.run(Command("sleep", ["60"], timeout: 0.2))
        }
        #expect(failure?.kind == .timeout)
    }

    @Test func `running a missing program fails`() async {
        await #expect(throws: Failure.self) { try await Shell.run(Command("no-such-program")) }
    }
}
