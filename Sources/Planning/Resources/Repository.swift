/// A third-party APT repository and its signing key.
package struct Repository: ResourceValue {
    package static let kind = "repository"

    package struct Observed: Codable, Sendable, Equatable {
        /// The content of the repository's `.sources` file, or nil if there is none.
        package var source: String?
        package var hasKey: Bool

        package init(source: String?, hasKey: Bool) {
            self.source = source
            self.hasKey = hasKey
        }
    }

    package var name: String
    package var address: String
    package var suite: String
    /// The URL of the signing key, which is downloaded only once.
    package var key: String

    package init(_ name: String, address: String, suite: String, key: String) {
        self.name = name
        self.address = address
        self.suite = suite
        self.key = key
    }

    package var isRetirable: Bool { true }
    package var path: String { Self.path(of: name) }
    package var keyPath: String { Self.keyPath(of: name) }
    package static func path(of name: String) -> String { "/etc/apt/sources.list.d/trivet-\(name).sources" }
    package static func keyPath(of name: String) -> String { "/usr/share/keyrings/trivet-\(name).gpg" }

    package var text: String {
        """
        Types: deb
        URIs: \(address)
        Suites: \(suite)
        Components: main
        Signed-By: \(keyPath)

        """
    }

    package func change(from observed: Observed, in context: PlanContext) -> Change? {
        guard observed.source == text, observed.hasKey else {
            return Change(observed.source == nil ? .create : .change, "use \(address)")
        }
        return nil
    }
}
