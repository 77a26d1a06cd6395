import Escaping
import Estate

/// The pages that a release's probe may request: those on the routes of its stack.
///
/// The probe passes logins and allow-lists, and the new image chooses where its redirects lead.
package struct ProbeScope: Sendable {
    private let own: [RouteKey]
    private let others: [RouteKey]

    /// - Parameter others: all other routes and names that the edge serves.
    package init(own: [String], others: [String] = []) {
        self.own = own.map { RouteKey($0) }
        self.others = others.map { RouteKey($0) }
    }

    package var routes: [String] { own.map(\.description) }

    /// Returns the stack's route that receives the first request of a check.
    package func route(of check: PageCheck) -> String? {
        PageAddress(check.address).flatMap { RouteKey.receiving(host: $0.host, path: $0.path, among: own) }?.description
    }

    func contains(_ page: PageAddress) -> Bool {
        guard Self.isAlphanumeric(page.host, or: "-._"),
            let route = RouteKey.receiving(host: page.host, path: page.path, among: own)
        else { return false }
        let neighbours = others.filter { $0.matches(name: page.host) }
        guard !neighbours.isEmpty else { return true }
        // Caddy decodes and cleans a path before it chooses a route, so only a plain path is sure to stay in the stack.
        let path = page.path.bytes(before: "?").lowercased()
        let rivals = neighbours.filter { !RouteKey.precedes(route, $0) }
        return Self.isPlain(path) && !rivals.contains { path.hasBytePrefix($0.path) }
    }

    private static func isPlain(_ path: String) -> Bool {
        isAlphanumeric(path, or: "/-._~@+,=") && !path.containsBytes("//") && !path.containsBytes("/.")
    }

    private static func isAlphanumeric(_ text: String, or signs: String) -> Bool {
        text.utf8.allSatisfy { $0.isAlphanumeric || signs.utf8.contains($0) }
    }
}
