import AsyncHTTPClient
import NIOCore
import NIOHTTPCompression

extension Web {
    package struct TooLarge: Error {}

    /// Downloads a file. Returns nil if the server does not have it.
    ///
    /// - Throws: ``TooLarge`` as soon as more than `limit` bytes have come, and ``Failure`` for anything else.
    package static func download(_ address: String, limit: Int) async throws -> [UInt8]? {
        // Use a separate client, because the shared one rejects responses with a compression ratio above 25.
        var configuration = HTTPClient.Configuration(redirectConfiguration: .follow(max: 20, allowCycles: false))
        configuration.decompression = .enabled(limit: .size(limit))
        configuration.connectionPool.retryConnectionEstablishment = false
        let http = HTTPClient(configuration: configuration)
        defer { http.shutdown { _ in } }
        var wire = Wire(http: http, base: address, deadline: .seconds(20))
        wire.limit = limit
        do {
            let answer = try await wire.send(.get, "")
            guard answer.status < 500, answer.status != 429 else {
                throw Failure(description: "the server responded with HTTP \(answer.status)")
            }
            return answer.status == 200 ? answer.body : nil
        } catch Wire.Failure.unreachable(let words) {
            throw Failure(description: words)
        } catch Wire.Failure.timedOut {
            throw Failure(description: "no response within 20 s")
        } catch is NIOTooManyBytesError {
            throw TooLarge()
        } catch NIOHTTPDecompression.DecompressionError.limit {
            throw TooLarge()
        } catch {
            throw Failure(description: HTTPErrorMessage.of(error))
        }
    }
}
