package import EngineTypes
import Escaping
import Estate

/// The version and source metadata of an image. The values are untrusted, so their length and characters are
/// restricted.
package struct ImageFacts: Sendable, Equatable, Codable {
    package var version: String?
    var source: String?
    var revision: String?
    var page: String?
    /// Whether the version is that of a known product in the image, such as PostgreSQL. Older agents leave it nil.
    var isProductVersion: Bool?
    /// The product that the version belongs to, if the image is an application that only includes that product.
    var component: String?

    /// Environment variables that applications have, but images of PostgreSQL itself do not.
    private static let runtimes = ["RAILS_ENV", "RUBY_VERSION", "NODE_VERSION", "PHP_VERSION", "PYTHON_VERSION"]

    /// Environment variables that hold an image's version. They override the OCI label, which may be inherited from a
    /// base image.
    private static let variables = [
        "PG_MAJOR", "MARIADB_VERSION", "MYSQL_MAJOR", "MONGO_MAJOR", "REDIS_VERSION", "VALKEY_VERSION",
        "RABBITMQ_VERSION",
        "INFLUXDB_VERSION", "NEXTCLOUD_VERSION", "GHOST_VERSION",
    ]

    /// Returns the URL of a page that shows the changes since the old image.
    package func link(from old: ImageFacts?) -> String? {
        guard let source else { return page }
        let place = source.contains("gitlab") ? "\(source)/-" : source
        guard let revision, let before = old?.revision, before != revision, old?.source == source else {
            return "\(place)/releases"
        }
        return "\(place)/compare/\(before)...\(revision)"
    }

    /// Returns the major version from the image's metadata, falling back to its tag.
    static func major(_ facts: ImageFacts?, _ image: String) -> Int? {
        let texts: [String] = [facts?.version ?? "", ImageReference(image).version]
        let versions: [TagRange.Version] = texts.compactMap { TagRange.Version($0) }
        return versions.first(where: \.isOfApplication)?.numbers.first
    }
}

extension ImageFacts {
    package init(_ config: Docker.ImageConfig) {
        func plain(_ text: String?, most: Int) -> String? {
            guard let text, (1...most).contains(text.utf8.count),
                text.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-._~:/+#%".contains($0)) })
            else { return nil }
            return text
        }
        func label(_ name: String) -> String? { config.labels?["org.opencontainers.image.\(name)"] }
        func address(_ name: String) -> String? {
            guard let text = plain(label(name), most: 150)?.prefix(while: { $0 != "#" }), text.hasBytePrefix("https://")
            else { return nil }
            return String(text.dropLast(text.hasSuffix(".git") ? 4 : 0))
        }
        // Extract 11.4.2 from a variable such as `MARIADB_VERSION=1:11.4.2+maria~ubu2404`.
        let variable = Self.variables.lazy.compactMap { name in config.environment?.first { $0.hasPrefix("\(name)=") } }
            .first
        let value = variable?.split { $0 == "=" || $0 == ":" }.last?.prefix { $0 != "+" }
        version = plain(value.map(String.init) ?? (label("ref.name") == "ubuntu" ? nil : label("version")), most: 40)
        isProductVersion = variable != nil
        let names: [String] = (config.environment ?? []).map { $0.bytes(before: "=") }
        let isApplication = names.contains { Self.runtimes.contains($0) }
        if isApplication, names.contains("PG_MAJOR") { component = "PostgreSQL" }
        source = address("source")
        revision = plain(label("revision"), most: 64).map { $0.allSatisfy(\.isHexDigit) ? String($0.prefix(12)) : $0 }
        page = address("url")
    }
}
