extension Cloudflare {
    /// An error from a call to Cloudflare's API.
    package enum Failure: Error, Sendable, Equatable {
        case unreachable(String)
        case timedOut
        case limited(seconds: Int)
        /// Cloudflare rejected the request with this error code and message.
        case refused(status: Int, code: Int, message: String)
        case unreadable(String)

        /// Whether the change may have been applied despite the error. The caller must check that before retrying.
        package var isAmbiguous: Bool {
            switch self {
            case .unreachable, .timedOut, .unreadable: true
            case .refused(let status, _, _): status >= 500
            case .limited: false
            }
        }

        /// Whether the API token is invalid or lacks the required permission.
        package var isPermissionError: Bool {
            guard case .refused(let status, let code, _) = self else { return false }
            return status == 401 || status == 403 || [10000, 9109, 6003].contains(code)
        }
    }
}

extension Cloudflare.Failure: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unreachable(let words): "Cloudflare's API cannot be reached: \(words)"
        case .timedOut: "Cloudflare's API did not respond in time"
        case .limited(let seconds): "Cloudflare's rate limit is reached, and resets in \(seconds) s"
        case .refused(_, let code, let message): code == 0 ? message : "\(message) (\(code))"
        case .unreadable(let path): "Cloudflare's response to \(path) cannot be read"
        }
    }
}
