extension Caddy {
    /// An error from a request to Caddy's admin API.
    package enum Failure: Error, Sendable, Equatable {
        case unreachable(String)
        case timedOut
        /// Caddy rejected the request. `message` is the body of its response.
        case refused(status: Int, message: String)
    }
}

extension Caddy.Failure: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unreachable(let words): "Caddy cannot be reached: \(words)"
        case .timedOut: "Caddy did not respond in time"
        case .refused(_, let message): message
        }
    }
}
