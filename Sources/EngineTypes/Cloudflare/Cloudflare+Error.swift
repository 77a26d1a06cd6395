extension Cloudflare {
    /// What a call ended with instead of an answer.
    package enum Failure: Error, Sendable, Equatable {
        case unreachable(String)
        case timedOut
        case limited(seconds: Int)
        /// In Cloudflare's own words.
        case refused(status: Int, code: Int, message: String)
        case unreadable(String)

        /// Whether a change may have been made all the same: it must be looked up before it is tried again.
        package var isAmbiguous: Bool {
            switch self {
            case .unreachable, .timedOut, .unreadable: true
            case .refused(let status, _, _): status >= 500
            case .limited: false
            }
        }

        /// The token may not do that, or is none.
        package var isOfPermission: Bool {
            guard case .refused(let status, let code, _) = self else { return false }
            return status == 401 || status == 403 || [10000, 9109, 6003].contains(code)
        }
    }
}

extension Cloudflare.Failure: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unreachable(let words): "Cloudflare's API cannot be reached: \(words)"
        case .timedOut: "Cloudflare's API did not answer in time"
        case .limited(let seconds): "Cloudflare's rate limit is reached for \(seconds) s more"
        case .refused(_, let code, let message): code == 0 ? message : "\(message) (\(code))"
        case .unreadable(let path): "Cloudflare's answer to \(path) cannot be read"
        }
    }
}
