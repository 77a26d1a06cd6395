extension Caddy.Client {
    /// Returns Caddy's running configuration as JSON, which is `null` if none is loaded.
    package func configuration() async throws -> [UInt8] { try await call(.get, "/config/") }

    /// Replaces Caddy's whole configuration atomically. An invalid configuration changes nothing.
    package func load(_ configuration: String, evenIfUnchanged: Bool = false) async throws {
        let headers = evenIfUnchanged ? [("Cache-Control", "must-revalidate")] : []
        _ = try await call(.post, "/load", headers: headers, body: Array(configuration.utf8))
    }
}
