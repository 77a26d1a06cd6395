import FoundationEssentials
import HTTPTypes
import Hummingbird
import NIOCore
import Systems

/// Builds the agent's HTTP responses. Errors have the JSON form `{"message": …}`.
enum AgentResponses {
    struct Message: Codable { var message: String }
    /// Ends a request with this status and message.
    struct Refusal: Error {
        let status: HTTPResponse.Status
        let message: String
        /// Whether to send plain text instead of JSON. The console shows plain text to the user unchanged.
        let isPlainText: Bool

        init(_ status: HTTPResponse.Status, _ message: String, isPlainText: Bool = false) {
            self.status = status
            self.message = message
            self.isPlainText = isPlainText
        }
    }

    static func json(_ value: some Encodable, status: HTTPResponse.Status = .ok) throws -> Response {
        let body = ByteBuffer(bytes: try StatusCoding.encoder().encode(value))
        return Response(status: status, headers: [.contentType: "application/json"], body: .init(byteBuffer: body))
    }

    static func text(
        _ text: String,
        type: String = "text/plain; charset=utf-8",
        status: HTTPResponse.Status = .ok
    ) -> Response {
        Response(status: status, headers: [.contentType: type], body: .init(byteBuffer: ByteBuffer(string: text)))
    }

    /// Turns an error thrown by `body` into a response with its message, instead of an empty 500.
    static func guarded(_ body: () async throws -> Response) async throws -> Response {
        do {
            return try await body()
        } catch let refusal as Refusal {
            guard !refusal.isPlainText else { return text(refusal.message, status: refusal.status) }
            return try json(Message(message: refusal.message), status: refusal.status)
        } catch let error as any HTTPResponseError {
            throw error
        } catch {
            return try json(Message(message: "\(error)"), status: .serviceUnavailable)
        }
    }
}
