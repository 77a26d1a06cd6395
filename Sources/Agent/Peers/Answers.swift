import FoundationEssentials
import HTTPTypes
import Hummingbird
import NIOCore
import Systems

/// How the agent answers: JSON, and `{"message": …}` when something is wrong.
enum Answers {
    struct Message: Codable { var message: String }
    /// Ends a request with this status and message.
    struct Refusal: Error {
        let status: HTTPResponse.Status
        let message: String
        /// The console passes a plain text on to its visitor as it is.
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

    /// What the engine could not say becomes its message, not an empty 500.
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
