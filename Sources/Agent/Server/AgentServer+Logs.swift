import Hummingbird
import NIOCore

extension AgentServer {
    /// Streams a log, and stops when the client disconnects. An idle log would otherwise hold its Docker connection
    /// forever.
    @concurrent func send(
        _ found: LogSource.Found,
        isLive: Bool,
        of body: RequestBody,
        to writer: inout any ResponseBodyWriter
    ) async throws {
        try await body.consumeWithCancellationOnInboundClose { _ in
            try await logs.write(found, isLive: isLive) { line in try await writer.write(line) }
        }
    }
}
