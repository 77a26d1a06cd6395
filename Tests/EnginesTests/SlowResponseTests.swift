import AsyncHTTPClient
import TestSupport
import Testing

@testable import Engines

@Suite struct `A response that may take as long as it keeps arriving` {
    private func send(_ answer: StubServer.Answer, deadline: Duration) async throws -> String {
        let server = StubServer { _ in answer }
        defer { server.stop() }
        let client = Docker.Client(socket: server.path, deadline: deadline).whileProgressing
        return try await client.wire.send(.post, "/images/create").text
    }

    @Test func `a pull that reports progress outlives the deadline`() async throws {
        let lines = Array(repeating: "downloading", count: 105) + ["done"]
        #expect(try await send(.trickle(lines), deadline: .seconds(10)).hasSuffix("done\n"))
    }

    @Test func `a pull that falls silent is given up`() async {
        await #expect(throws: Wire.Failure.self) {
            try await send(.beginning(Array("downloading\n".utf8)), deadline: .milliseconds(200))
        }
    }
}
