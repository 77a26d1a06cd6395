import Escaping

/// A Docker image reference, such as `site:1`, `registry.internal:5000/site:1@sha256:…` or an image ID.
package struct ImageReference: Sendable, Equatable {
    /// The `name:tag` as `docker images` shows it, or nil if the reference has only a digest or an ID.
    package var tag: String?
    /// The manifest digest or image ID, in the form `sha256:…`.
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

    /// Returns `name:tag@digest`. The tag is explicit, because Docker adds no default tag to a reference with a digest.
    package func pinned(to digest: String) -> String { "\(tag ?? "")@\(digest)" }

    /// The name without its tag.
    package var repository: String { String(tag?.dropLast(version.count + 1) ?? "") }

    /// The tag alone, such as `1.2`.
    package var version: String { String(tag?.split(separator: ":").last ?? "") }

    package var server: String { Self.server(of: repository) }

    /// The repository's path within its registry, such as `library/nginx`.
    package var path: String {
        guard server == Self.hub else { return String(repository.dropFirst(server.count + 1)) }
        return repository.containsBytes("/") ? repository : "library/\(repository)"
    }

    /// The canonical host name of Docker Hub.
    package static let hub = "index.docker.io"
    /// The key under which Docker's client looks for Docker Hub's login in `config.json`.
    package static let hubLoginKey = "https://index.docker.io/v1/"

    /// Normalises the aliases of Docker Hub to ``hub``, and returns other registry names unchanged.
    package static func canonicalServer(_ name: String) -> String {
        ["docker.io", "registry-1.docker.io", "hub.docker.com", hubLoginKey].contains(name) ? hub : name
    }

    /// Returns the canonical name of an image's registry, under which its credentials are stored.
    package static func server(of image: String) -> String {
        let parts = image.splitBytes(at: "/", keepingEmpty: true)
        guard parts.count > 1, parts[0].contains(".") || parts[0].contains(":") else { return hub }
        return canonicalServer(String(parts[0]))
    }

    /// Shortens an image reference for tables by removing the registry, its longest and least informative part.
    package static func short(_ image: String) -> String {
        let name = ImageReference(image).tag ?? image
        let first = name.bytes(before: "/")
        return name != first && canonicalServer(first) == server(of: name)
            ? String(name.dropFirst(first.count + 1)) : name
    }

    /// Whether the last path component has a colon. An earlier colon introduces the registry's port instead of a tag.
    private static func hasTag(_ name: String) -> Bool {
        name.splitBytes(at: "/", keepingEmpty: true).last?.contains(":") ?? false
    }

    /// Removes the optional Docker Hub prefixes, such as `docker.io/library/`.
    private static func plain(_ name: String) -> String {
        var rest = Substring(name)
        for prefix in ["index.docker.io/", "docker.io/", "library/"] where rest.hasPrefix(prefix) {
            rest = rest.dropFirst(prefix.count)
        }
        return String(rest)
    }
}

/// Names the copies of images that updates store in the estate's registry. Copying changes the digest, so the name
/// records the original one.
extension ImageReference {
    package static let copies = "trivet-copy"

    /// Returns the name of this image's copy in a registry, such as
    /// `registry.internal:5000/trivet-copy/DIGEST/nginx:1`.
    package func copy(in server: String) -> String {
        "\(server)/\(Self.copies)/\(digest?.trimmingPrefix("sha256:") ?? "")/\(repository.replacingBytes(":", with: "__")):\(version)"
    }

    /// Returns the original reference of an image that was copied to the estate's registry. Other references are
    /// returned unchanged.
    package static func origin(of image: String) -> String {
        let parts = image.prefix { $0 != "@" }.splitBytes(at: "/")
        guard parts.count > 3, parts[1] == copies else { return image }
        let first = parts.count > 4 ? parts[3].replacingBytes("__", with: ":") : parts[3]
        return ([first] + parts[4...]).joined(separator: "/") + "@sha256:\(parts[2])"
    }
}
