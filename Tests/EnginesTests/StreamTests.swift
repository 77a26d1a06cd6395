import NIOCore
import TestSupport
import Testing

@testable import Engines

@Suite(.patientTimeouts) struct StreamTests {
    @Test func `events are streamed in order, and invalid lines are skipped`() async throws {
        let lines = """
            {"Type":"container","Action":"kill","Actor":{"ID":"c1","Attributes":{"signal":"15"}},"timeNano":5}
            no event
            {"Type":"node","Action":"update","Actor":{"ID":"n1"}}

            """
        let (stub, docker) = DockerTests.docker { _ in .stream(Array(lines.utf8)) }
        defer { stub.stop() }
        var actions: [String] = []
        for try await event in try await docker.events(filters: ["type": ["container"]]) {
            actions.append("\(event.type ?? "") \(event.action ?? "") \(event.actor?.attributes?["signal"] ?? "-")")
        }
        #expect(actions == ["container kill 15", "node update -"])
    }

    @Test func `each line of a container's log has its time and stream`() async throws {
        let bytes =
            frame(1, "2026-11-23T05:00:00.1Z hello world\n") + frame(2, "2026-11-23T05:00:01.1Z \n")
            + frame(2, "Error grabbing logs: unexpected EOF\n")
        let (stub, docker) = DockerTests.docker { _ in .stream(bytes) }
        defer { stub.stop() }
        var lines: [Docker.LogLine] = []
        for try await line in try await docker.logs(container: "c1", .init(tail: 10)) { lines.append(line) }
        #expect(lines.map(\.text) == ["hello world", "", "Error grabbing logs: unexpected EOF"])
        #expect(lines.map(\.isError) == [false, true, true])
        #expect(lines.map(\.time) == ["2026-11-23T05:00:00.1Z", "2026-11-23T05:00:01.1Z", ""])
        #expect(stub.requests.last?.target.contains("tail=10") == true)
    }

    @Test func `a terminal's endless line is passed on in parts that keep its time`() async throws {
        let text: String = "1 " + String(repeating: "x", count: 2_000_000) + "\n"
        let (stub, docker) = DockerTests.docker { _ in .stream(Array(text.utf8)) }
        defer { stub.stop() }
        var times: Set<String> = []
        var sizes: [Int] = []
        for try await line in try await docker.logs(container: "c", .init(hasTerminal: true)) {
            times.insert(line.time)
            sizes.append(line.text.utf8.count)
        }
        let total: Int = sizes.reduce(0, +)
        #expect(times == ["1"])
        #expect(sizes.count > 1)
        #expect(total == 2_000_000)
    }

    @Test(arguments: [false, true])
    func `the parts of a long line are joined, also where one ends inside a character`(hasTerminal: Bool) {
        let stamp = Array("2026-01-31T14:02:11.000000001Z ".utf8)
        let text = "BEGIN" + String(repeating: "€", count: 12_000) + "END"
        let bytes = Array("\(text)\n".utf8)
        var frames = Docker.LogFrames(isMultiplexed: !hasTerminal)
        for start in stride(from: 0, to: bytes.count, by: Docker.LogFrames.partSize) {
            let payload = stamp + bytes.dropFirst(start).prefix(Docker.LogFrames.partSize)
            let header: [UInt8] = [1, 0, 0, 0, 0, 0, UInt8(payload.count >> 8), UInt8(payload.count & 255)]
            frames.feed(ByteBuffer(bytes: (hasTerminal ? [] : header) + payload))
        }
        let line = frames.next().map(Docker.LogLine.parse)
        #expect(line?.text == text)
        #expect(line?.parts == 3)
        #expect(frames.next() == nil && frames.rest() == nil)
    }

    @Test func `a terminal's log has no frames`() async throws {
        let (stub, docker) = DockerTests.docker { _ in .stream(Array("1 one\r\n2 two".utf8)) }
        defer { stub.stop() }
        var lines: [String] = []
        for try await line in try await docker.logs(container: "c", .init(hasTerminal: true)) {
            lines.append(line.text)
        }
        #expect(lines == ["one", "two"])
    }

    @Test func `a configuration that Caddy rejects fails with Caddy's message`() async throws {
        let stub = StubServer { request in
            request.target == "/load" ? .json(#"{"error":"loading: bad"}"#, status: 400) : .json("null")
        }
        defer { stub.stop() }
        let caddy = Caddy.Client(socket: stub.path)
        #expect(try await caddy.configuration() == Array("null".utf8))
        let failure = await #expect(throws: Caddy.Failure.self) { try await caddy.load("{}") }
        #expect(failure == .refused(status: 400, message: #"{"error":"loading: bad"}"#))
        #expect(stub.requests.last == .init(method: "POST", target: "/load", body: "{}"))
    }

    private func frame(_ stream: UInt8, _ text: String) -> [UInt8] {
        let count = text.utf8.count
        return [stream, 0, 0, 0, 0, 0, UInt8(count >> 8), UInt8(count & 255)] + Array(text.utf8)
    }
}
