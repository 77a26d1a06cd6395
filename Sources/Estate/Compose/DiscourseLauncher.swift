import Escaping

/// Recognises the files and images of Discourse's launcher, which installs Discourse without Compose.
package enum DiscourseLauncher {
    package static let guide = "examples/reference/discourse.md"

    /// Whether a document is a container definition for the launcher, such as `app.yml` or `standalone.yml`.
    package static func isDefinition(_ root: YAMLNode) -> Bool {
        guard root["services"] == nil, let templates = root["templates"] else { return false }
        return templates.items.contains { $0.text?.hasByteSuffix(".template.yml") == true }
    }

    /// Whether an image has the name that the launcher gives it on the machine that builds it.
    static func isLocalImage(_ image: String) -> Bool { image.hasBytePrefix("local_discourse/") }
}
