import AsyncHTTPClient
package import Engines
import FoundationEssentials
import NIOCore
import Systems

/// An HTTP client for the local agent's Unix socket.
package struct AgentClient: Sendable {
    package enum Failure: Error, Sendable, CustomStringConvertible {
        /// The connection failed or the request timed out.
        case unreachable(String)
        /// The agent responded with an error status and this message.
        case refused(status: Int, message: String)

        package var description: String {
            switch self {
            case .unreachable(let words):
                "the agent does not respond: \(words); see `systemctl status trivet-agent` on that host"
            case .refused(_, let message): message
            }
        }
    }

    private let wire: Wire

    /// Allows many connections and sets no read timeout. Each followed log holds a connection and may be idle for days,
    /// but the library's shared client would close it after 90 seconds.
    static var configuration: HTTPClient.Configuration {
        var configuration = HTTPClient.Configuration()
        configuration.connectionPool.concurrentHTTP1ConnectionsPerHostSoftLimit = 256
        return configuration
    }
    /// The default HTTP client. It lives as long as the process, so it needs no shutdown.
    private static let sharedHTTPClient = HTTPClient(eventLoopGroupProvider: .singleton, configuration: configuration)

    package init(
        socket: String = "/run/trivet/agent.sock",
        http: (any HTTPTransport)? = nil,
        deadline: Duration = .seconds(10)
    ) {
        wire = Wire(http: http ?? Self.sharedHTTPClient, socket: socket, deadline: deadline)
    }

    /// Returns the response body. `path` includes the query, such as `/v1/events?limit=20`.
    package func get(_ path: String) async throws -> [UInt8] { try await send(.get, path, nil) }

    package func post(_ path: String, body: [UInt8]) async throws -> [UInt8] { try await send(.post, path, body) }

    /// Sends a GET request and decodes the JSON response.
    package func get<Value: Decodable & Sendable>(_ path: String, as type: Value.Type) async throws -> Value {
        try StatusCoding.read(type, from: Data(try await get(path)))
    }

    /// Passes on each chunk of the response as it arrives, until the agent or the caller ends the stream.
    package func stream(_ path: String, onChunk: ([UInt8]) async throws -> Void) async throws {
        for try await chunk in try await open(path) { try await onChunk(Array(buffer: chunk)) }
    }

    /// Sends a GET request, and returns the response's body as it arrives.
    func open(_ path: String) async throws -> Wire.Body {
        let response = try await translating { try await wire.open(path) }
        guard response.status == 200 else {
            throw refusal(response.status, Array(buffer: try await response.body.collect(upTo: 1 << 20)))
        }
        return response.body
    }

    private func send(_ method: Wire.Method, _ path: String, _ body: [UInt8]?) async throws -> [UInt8] {
        let answer = try await translating { try await wire.send(method, path, body: body) }
        guard answer.status < 300 else { throw refusal(answer.status, answer.body) }
        return answer.body
    }

    private func translating<Value>(_ body: () async throws -> Value) async throws -> Value {
        do {
            return try await body()
        } catch Wire.Failure.timedOut {
            throw Failure.unreachable("the request timed out")
        } catch Wire.Failure.unreachable(let words) {
            throw Failure.unreachable(words)
        }
    }

    private func refusal(_ status: Int, _ body: [UInt8]) -> Failure {
        let message = try? JSONDecoder().decode(AgentResponses.Message.self, from: Data(body)).message
        return .refused(status: status, message: message ?? String(decoding: body, as: UTF8.self))
    }
}

extension AgentClient {
    func get<Value: Decodable>(_ route: AgentRoute<NoContent, Value>) async throws -> Value {
        try AgentBody.decode(await get(route.target))
    }
}
