internal import AsyncHTTPClient

extension Web {
    /// Nil when the server has no such file.
    package static func download(_ address: String) async throws -> [UInt8]? {
        do {
            let answer = try await Wire(http: .shared, base: address, deadline: .seconds(20)).send(.get, "")
            guard answer.status < 500, answer.status != 429 else {
                throw Failure(description: "the server answers \(answer.status)")
            }
            return answer.status == 200 ? answer.body : nil
        } catch Wire.Failure.unreachable(let words) {
            throw Failure(description: words)
        } catch Wire.Failure.timedOut {
            throw Failure(description: "no answer within 20 s")
        }
    }
}
