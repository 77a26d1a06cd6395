import Synchronization

/// Caches the decoded responses of frequently polled Docker endpoints. An idle Swarm returns identical bytes each time,
/// and decoding sixty tasks costs more than the rest of the request.
final class DecodedResponseCache: Sendable {
    private struct Known: Sendable {
        var body: [UInt8]
        var value: any Sendable
    }

    /// The cached endpoints, whose responses rarely change. Single objects are excluded because they would accumulate.
    private static let paths: Set<Substring> = ["/containers/json", "/nodes", "/services", "/tasks"]

    /// The cache size limit. It exceeds the number of regularly polled requests, so only one-off filters reach it.
    private static let most = 8

    private let all = Mutex<[String: Known]>([:])

    /// Returns the cached value if `body` is unchanged for `target`, the request's path and query. Otherwise decodes
    /// it.
    func value<Value: Sendable>(of body: [UInt8], to target: String, decode: () throws -> Value) rethrows -> Value {
        guard Self.paths.contains(target.prefix { $0 != "?" }) else { return try decode() }
        let known = all.withLock { $0[target] }
        if let known, known.body == body, let value = known.value as? Value { return value }
        let value = try decode()
        all.withLock { all in
            if all.count >= Self.most { all = [:] }
            all[target] = Known(body: body, value: value)
        }
        return value
    }
}
