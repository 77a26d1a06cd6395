import AsyncHTTPClient
import NIOCore
import NIOHTTPCompression

extension Web {
    package struct TooLarge: Error {}

    /// Nil when the server has no such file.
    ///
    /// - Throws: ``TooLarge`` as soon as more than `limit` bytes have come, and ``Failure`` for anything else.
    package static func download(_ address: String, limit: Int) async throws -> [UInt8]? {
        // The shared client asks for compressed responses, and gives up on any that shrank to less than a 25th.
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
                throw Failure(description: "the server answers \(answer.status)")
            }
            return answer.status == 200 ? answer.body : nil
        } catch Wire.Failure.unreachable(let words) {
            throw Failure(description: words)
        } catch Wire.Failure.timedOut {
            throw Failure(description: "no answer within 20 s")
        } catch is NIOTooManyBytesError {
            throw TooLarge()
        } catch NIOHTTPDecompression.DecompressionError.limit {
            throw TooLarge()
        } catch {
            throw Failure(description: WireWords.of(error))
        }
    }
}
