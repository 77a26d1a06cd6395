import Planning

/// What the edge does for updates.
extension EdgeSystem {
    /// Where Caddy notes the answers that are errors.
    package static let errorLog = "/run/caddy/errors.log"

    package struct HookPaths: Sendable {
        package var outside: String
        package var registry: String
    }

    /// The paths that say "look now". The registry's is no secret, and has that registry alone asked.
    package static func hooks(_ token: String) -> HookPaths {
        HookPaths(outside: "/hooks/update/\(token)", registry: "/hooks/update/\(Digest.sha256(token).prefix(16))")
    }
}
