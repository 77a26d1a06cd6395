package import AsyncHTTPClient
import FoundationEssentials

extension Cloudflare {
    package static let address = "https://api.cloudflare.com"

    package struct Client: AccountAPI {
        /// The Cloudflare account ID, which is part of request paths.
        package let account: String
        private let wire: Wire
        private let token: String
        private let pageSize: Int
        /// Waits the given number of seconds for a rate limit to expire. It returns false to fail the request instead.
        private let wait: @Sendable (Int) async -> Bool

        /// - Parameter token: a Cloudflare API token, not a tunnel token.
        package init(
            account: String,
            token: String,
            http: HTTPClient = .shared,
            address: String = Cloudflare.address,
            pageSize: Int = 50,
            deadline: Duration = .seconds(20),
            wait: @escaping @Sendable (Int) async -> Bool = { _ in false }
        ) {
            self.account = account
            self.token = token
            self.pageSize = pageSize
            self.wait = wait
            wire = Wire(http: http, base: "\(address)/client/v4", deadline: deadline)
        }

        private struct Envelope<Result: Decodable & Sendable>: Decodable, Sendable {
            struct Problem: Decodable {
                var code: Int
                var message: String
            }
            struct Page: Decodable {
                enum CodingKeys: String, CodingKey { case size = "per_page" }
                var size: Int?
            }
            enum CodingKeys: String, CodingKey {
                case success, errors, result
                case page = "result_info"
            }
            var success: Bool
            var errors: [Problem]?
            var result: Result?
            var page: Page?
        }

        /// Accepts any JSON value, for responses whose result is ignored.
        private struct Anything: Decodable, Sendable {
            init(from decoder: any Decoder) {}
        }

        func get<Value: Decodable & Sendable>(_ path: String) async throws -> Value {
            guard let value: Value = try await call(.get, path).result else { throw Failure.unreadable(path) }
            return value
        }

        /// Fetches all pages of a list, up to the first one that is not full. Cloudflare does not always report the
        /// page count, and may use a smaller page size than requested.
        func list<Value: Decodable & Sendable>(_ path: String, _ query: [(String, String)] = []) async throws -> [Value]
        {
            var all: [Value] = []
            for page in 1...1000 {
                let place = [("page", "\(page)"), ("per_page", "\(pageSize)")]
                let answer: Envelope<[Value]> = try await call(.get, path, query: query + place)
                let items = answer.result ?? []
                all += items
                if items.count < answer.page?.size ?? pageSize { break }
            }
            return all
        }

        @discardableResult
        func send<Value: Decodable & Sendable>(_ method: Wire.Method, _ path: String, _ body: some Encodable & Sendable)
            async throws -> Value
        {
            let bytes = Array(try JSONEncoder().encode(body))
            guard let value: Value = try await call(method, path, body: bytes).result else {
                throw Failure.unreadable(path)
            }
            return value
        }

        /// Sends a request and checks that it succeeded, but ignores its result.
        func perform(_ method: Wire.Method, _ path: String, _ body: (some Encodable & Sendable)? = String?.none)
            async throws
        {
            let bytes = try body.map { Array(try JSONEncoder().encode($0)) }
            let _: Envelope<Anything> = try await call(method, path, body: bytes)
        }

        private func call<Value: Decodable & Sendable>(
            _ method: Wire.Method,
            _ path: String,
            query: [(String, String)] = [],
            body: [UInt8]? = nil
        ) async throws -> Envelope<Value> {
            while true {
                let answer = try await answer(method, path, query, body)
                if answer.status == 429 {
                    let seconds = answer.retryAfter ?? 300
                    guard await wait(seconds) else { throw Failure.limited(seconds: seconds) }
                    continue
                }
                guard let envelope = try? JSONDecoder().decode(Envelope<Value>.self, from: Data(answer.body)) else {
                    throw answer.status < 300
                        ? Failure.unreadable(path)
                        : Failure.refused(status: answer.status, code: 0, message: answer.text)
                }
                guard envelope.success, answer.status < 300 else {
                    let first = envelope.errors?.first
                    throw Failure.refused(
                        status: answer.status,
                        code: first?.code ?? 0,
                        message: first?.message ?? "status \(answer.status)"
                    )
                }
                return envelope
            }
        }

        private func answer(_ method: Wire.Method, _ path: String, _ query: [(String, String)], _ body: [UInt8]?)
            async throws -> Wire.Response
        {
            do {
                return try await wire.send(
                    method,
                    path,
                    query: query,
                    headers: [("Authorization", "Bearer \(token)")],
                    body: body
                )
            } catch Wire.Failure.timedOut {
                throw Failure.timedOut
            } catch Wire.Failure.unreachable(let words) {
                throw Failure.unreachable(words)
            }
        }
    }
}
