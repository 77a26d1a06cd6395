import Escaping

/// How services and images name an image: `site:1`, `registry.internal:5000/site:1@sha256:…`, an id.
package struct ImageReference: Sendable, Equatable {
    /// Name and tag as Docker's listing writes them; nil where there is only a digest or an id.
    package var tag: String?
    /// `sha256:…`, of a manifest or of the image itself.
    package var digest: String?

    package init(_ text: String) {
        let parts = text.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        digest = parts.count == 2 ? parts[1] : nil
        let name = parts.first ?? ""
        if name.hasPrefix("sha256:") {
            digest = name
        } else if !name.isEmpty, digest == nil || Self.hasTag(name) {
            tag = Self.plain(Self.hasTag(name) ? name : name + ":latest")
        }
    }

    /// The image that the tag leads to at some time. Docker adds no tag to a name with a digest.
    package func pinned(to digest: String) -> String { "\(tag ?? "")@\(digest)" }

    /// The name without its tag.
    package var repository: String { String(tag?.dropLast(version.count + 1) ?? "") }

    /// The tag alone, such as `1.2`.
    package var version: String { String(tag?.split(separator: ":").last ?? "") }

    package var server: String { Self.server(of: repository) }

    /// The repository as its registry names it.
    package var path: String {
        guard server == Self.hub else { return String(repository.dropFirst(server.count + 1)) }
        return repository.containsBytes("/") ? repository : "library/\(repository)"
    }

    /// Docker's own registry.
    package static let hub = "index.docker.io"
    /// The key under which Docker's client looks for Docker Hub's login in `config.json`.
    package static let hubLoginKey = "https://index.docker.io/v1/"

    /// Returns ``hub`` for every name by which people know Docker Hub, and any other registry's name unchanged.
    package static func canonicalServer(_ name: String) -> String {
        ["docker.io", "registry-1.docker.io", "hub.docker.com", hubLoginKey].contains(name) ? hub : name
    }

    /// The registry, as logins name it.
    package static func server(of image: String) -> String {
        let parts = image.splitBytes(at: "/", keepingEmpty: true)
        guard parts.count > 1, parts[0].contains(".") || parts[0].contains(":") else { return hub }
        return canonicalServer(String(parts[0]))
    }

    /// For tables: without the registry, whose name is the longest part and says the least.
    package static func short(_ image: String) -> String {
        let name = ImageReference(image).tag ?? image
        let first = name.bytes(before: "/")
        return name != first && canonicalServer(first) == server(of: name)
            ? String(name.dropFirst(first.count + 1)) : name
    }

    /// A colon behind the last slash; one before it is a registry's port.
    private static func hasTag(_ name: String) -> Bool {
        name.splitBytes(at: "/", keepingEmpty: true).last?.contains(":") ?? false
    }

    /// Docker's own registry goes without saying.
    private static func plain(_ name: String) -> String {
        var rest = Substring(name)
        for prefix in ["index.docker.io/", "docker.io/", "library/"] where rest.hasPrefix(prefix) {
            rest = rest.dropFirst(prefix.count)
        }
        return String(rest)
    }
}

/// Updates copy images to the estate's registry. A copy has another digest, so its name says what it is a copy of.
extension ImageReference {
    package static let copies = "trivet-copy"

    /// Such as `registry.internal:5000/trivet-copy/DIGEST/nginx:1`.
    package func copy(in server: String) -> String {
        "\(server)/\(Self.copies)/\(digest?.trimmingPrefix("sha256:") ?? "")/\(repository.replacingBytes(":", with: "__")):\(version)"
    }

    /// What the image is a copy of; else the image itself.
    package static func origin(of image: String) -> String {
        let parts = image.prefix { $0 != "@" }.splitBytes(at: "/")
        guard parts.count > 3, parts[1] == copies else { return image }
        let first = parts.count > 4 ? parts[3].replacingBytes("__", with: ":") : parts[3]
        return ([first] + parts[4...]).joined(separator: "/") + "@sha256:\(parts[2])"
    }
}
