import Escaping
import FoundationEssentials

/// An HTTP or HTTPS URL, reduced to the parts that a request to the local edge needs.
package struct PageAddress: Sendable, Equatable {
    let scheme: String
    package let host: String
    /// The percent-encoded path and query. It always starts with a slash.
    package let path: String

    init?(_ text: String, relativeTo base: PageAddress? = nil) {
        let baseURL: URL? = base.flatMap { URL(string: $0.url) }
        guard let resolved = URL(string: text, relativeTo: baseURL),
            let parts = URLComponents(string: resolved.absoluteString),
            let scheme = parts.scheme?.lowercased(), scheme == "http" || scheme == "https",
            let host = parts.host?.lowercased()
        else { return nil }
        let query: String = parts.percentEncodedQuery.map { "?\($0)" } ?? ""
        self.scheme = scheme
        self.host = host
        path = "/" + parts.percentEncodedPath.trimmingBytePrefix("/") + query
    }

    var url: String { "\(scheme)://\(host)\(path)" }

    /// The address for messages. It omits the query, which may hold a token.
    var shown: String { String((host + path.bytes(before: "?")).prefix(80)) }
}
