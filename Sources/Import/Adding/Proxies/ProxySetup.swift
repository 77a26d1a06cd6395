import Escaping
package import Estate

/// Everything that configures a proxy's container. Files have the paths at which the proxy would read them.
package struct ProxySetup {
    package enum Mount {
        case file(String)
        /// A directory of ``ProxySetup/source``.
        case directory(String)
        /// A new volume, which adds nothing to the image's files.
        case empty
        /// A path on a host, a secret, or anything else whose content Trivet does not have.
        case unknown
    }

    static let maximumBytes = 100_000
    static let maximumFiles = 100
    /// The ports on which a proxy listens if its configuration names none.
    private static let usualPorts: Set<Int> = [80, 443]

    /// The publishers of the images that contain only a default configuration. Official images have no owner.
    private static let stockOwners: Set<String> = [
        "", "library", "docker.io", "nginx", "nginxinc", "nginxproxy", "nginx-proxy", "jwilder", "steveltn",
        "lucaslorentz", "traefik",
    ]

    var image: String
    package var isBuilt = false
    /// The words of `entrypoint` and `command`.
    var arguments: [String] = []
    package var variables: [String: String] = [:]
    /// The mounts by their paths in the container.
    private(set) var mounts: [String: Mount] = [:]
    var ports = PublishedPorts()
    var source = FileSource([String: String]())

    package init(image: String, entrypoint: YAMLValue?, command: YAMLValue?) {
        self.image = image
        for value in [entrypoint, command] {
            let line: String = value?.text?.splitBytes(atAnyOf: "'").joined() ?? ""
            arguments += ProxyDirective.split(line)
            arguments += (value?.items ?? []).compactMap(\.text)
        }
    }

    var program: String { Paths.name(of: image.bytes(before: "@")).bytes(before: ":") }

    var hasStockImage: Bool {
        !isBuilt && Self.stockOwners.contains(Paths.components(of: image.bytes(before: "@")).dropLast().last ?? "")
    }

    package mutating func mount(_ content: Mount, at path: String) { mounts[Self.resolved(path, in: "/")] = content }

    /// Returns an absolute path without `.`, `..` and repeated slashes.
    static func resolved(_ path: String, in directory: String) -> String {
        Paths.join(Paths.isAbsolute(path) ? "/" : directory, "./" + path)
    }

    /// Returns the text of a mounted file, or nil if no mount provides it. Throws if a mount may provide it unseen.
    func text(at path: String) throws -> String? {
        let isDirectory = mounts.keys.contains { $0 != path && Paths.isWithin($0, path) }
        guard !isDirectory else { throw ProxyObstacle.unreadable(path) }
        let text: String?
        switch content(at: path) {
        case .empty: text = nil
        case .file(let content): text = try TextFile.decode(Array(content.utf8), named: path)
        case .unknown: throw ProxyObstacle.unreadable(path)
        case .directory(let place):
            guard !source.isDirectory(place) else { throw ProxyObstacle.unreadable(path) }
            do { text = try source.text(place) } catch { throw ProxyObstacle.unreadable(path) }
        }
        guard (text?.utf8.count ?? 0) <= Self.maximumBytes else { throw ProxyObstacle.tooLarge }
        return text
    }

    func requiredText(at path: String) throws -> String {
        guard let text = try text(at: path) else { throw ProxyObstacle.unreadable(path) }
        return text
    }

    /// Returns the paths that mounts provide in a directory. Throws if a mount may provide others unseen.
    func paths(in directory: String) throws -> [String] {
        var names: [String] = mounts.keys.filter { Paths.isWithin($0, directory) }.compactMap {
            Paths.components(of: Paths.rest(of: $0, behind: directory)).first
        }
        switch content(at: directory) {
        case .empty: break
        case .file, .unknown: throw ProxyObstacle.unreadable(directory)
        case .directory(let place):
            do { names += source.isDirectory(place) ? try source.list(place) : [] } catch {
                throw ProxyObstacle.unreadable(directory)
            }
        }
        guard names.count <= Self.maximumFiles else { throw ProxyObstacle.tooLarge }
        return names.unique.sorted().map { Paths.join(directory, $0) }
    }

    /// Returns the paths that match a pattern with one `*` in its last component.
    func paths(matching pattern: String) throws -> [String] {
        let directory = Paths.directory(of: pattern)
        let ends = Paths.name(of: pattern).splitBytes(at: "*", keepingEmpty: true)
        guard ends.count == 2, !pattern.containsByte(of: "?[$"), !directory.containsBytes("*") else {
            throw ProxyObstacle.unreadable(pattern)
        }
        return try paths(in: directory).filter {
            Paths.name(of: $0).hasBytePrefix(ends[0]) && $0.hasByteSuffix(ends[1])
        }
    }

    /// Throws unless an address such as `443` or `[::]:443` accepts visitors on every interface.
    func requirePublic(_ address: String) throws {
        let port: String = address.splitBytes(at: ":").last ?? ""
        let isEverywhere = ["", ":", "*:", "0.0.0.0:", "[::]:", ":::"].contains { $0 + port == address }
        let publicPorts = Self.usualPorts.union(ports.open).subtracting(ports.restricted)
        guard isEverywhere, publicPorts.contains(Int(port) ?? 0) else { throw ProxyObstacle.privateListener }
    }

    /// Throws if port 80, port 443 or every port is published only on a particular address.
    func requirePublicPorts() throws {
        guard !ports.areAllRestricted, ports.restricted.isDisjoint(with: Self.usualPorts) else {
            throw ProxyObstacle.privateListener
        }
    }

    /// Throws if a variable is neither known nor starts with a known name that ends in an underscore.
    func requireVariables(among known: [String]) throws {
        for name in variables.keys.sorted() where name != "TZ" {
            let isKnown = known.contains { $0 == name || $0.hasByteSuffix("_") && name.hasBytePrefix($0) }
            guard isKnown else { throw ProxyObstacle.setting(name) }
        }
    }

    /// Throws if something is mounted outside these paths.
    func requireMounts(within known: [String]) throws {
        let allowed: [String] = known + ["/etc/localtime", "/etc/timezone", "/var/log"]
        for path in mounts.keys.sorted() where !allowed.contains(where: { Paths.isWithin(path, $0) }) {
            throw ProxyObstacle.unreadable(path)
        }
    }

    /// Returns what the innermost mount has at a path. For a mounted directory, it is the place in ``source``.
    private func content(at path: String) -> Mount {
        let covering = mounts.filter { Paths.isWithin(path, $0.key) }
        guard let innermost = covering.max(by: { $0.key.utf8.count < $1.key.utf8.count }) else { return .empty }
        guard case .directory(let directory) = innermost.value else { return innermost.value }
        return .directory(Paths.join(directory, "./" + Paths.rest(of: path, behind: innermost.key)))
    }
}
