import Escaping
import Estate
import Import

/// The things around a site on the old server that decide which directories belong to it.
struct SiteSurroundings {
    /// Another site whose code can write to a directory.
    private struct Rival {
        var directories: [String]
        var namedPaths: [String]
    }

    /// The users as which the site's code runs.
    let users: [String]
    /// The directories of other sites.
    let otherSites: [String]
    /// The paths that containers mount.
    let mounts: [String]
    /// The web server's logs, which stay behind even if they lie among the site's files.
    let logs: [String]
    private let rivals: [Rival]

    init(of site: OldSite, on old: OldServer) {
        let others = OldSite.all(of: old).filter { $0.names != site.names }
        let unnamed: [String] = site.apache?.neighbours.compactMap(\.root) ?? []
        let aliased: [String] = others.compactMap(\.apache).flatMap(\.own).filter(\.isAlias).compactMap(\.neededPath)
        let pools = FPMPool.all(of: old)
        users = site.users(among: pools, on: old)
        otherSites = (others.compactMap(\.root) + unnamed + aliased).flatMap { [$0, old.realPath($0)] }.unique
        mounts = OldService.all(of: old).flatMap(\.mounts).map(\.path)
        logs = ([site] + others).flatMap(\.logs).unique
        rivals = others.compactMap { other in
            guard let root = other.root, !old.facts(.code, about: root).isEmpty else { return nil }
            let users = other.users(among: pools, on: old)
            let directories = old.facts(.neighbour, about: root).filter { users.contains($0.source) }
            let named = old.facts(.sibling, about: root) + old.facts(.writable, about: root)
            return Rival(directories: directories.map(\.value), namedPaths: named.map(\.value))
        }
    }

    func holdsOtherSite(_ directory: String) -> Bool { otherSites.contains { Paths.isWithin($0, directory) } }

    func holdsMount(_ directory: String) -> Bool { mounts.contains { Paths.isWithin($0, directory) } }

    /// Whether a directory next to the site is known to have another purpose.
    func isForeign(_ directory: String) -> Bool {
        holdsOtherSite(directory) || holdsMount(directory) || logs.contains { Paths.directory(of: $0) == directory }
            || rivals.contains { $0.namedPaths.contains { Paths.isWithin($0, directory) } }
    }

    /// Whether the code of another site can write to the directory too.
    func isContested(_ directory: String) -> Bool { rivals.contains { $0.directories.contains(directory) } }
}

extension OldSite {
    fileprivate var logs: [String] { nginx?.logs ?? apache.map { ($0.global + $0.own).compactMap(\.logFile) } ?? [] }

    /// Returns the users of the site's PHP-FPM pools, or else those of the web server.
    fileprivate func users(among pools: [FPMPool], on old: OldServer) -> [String] {
        var addresses: [String] = []
        var serverUsers: [String] = []
        if let nginx { addresses = nginx.server.rules.flattened.named("fastcgi_pass").flatMap(nginx.backends) }
        if let apache {
            let own = apache.own.flattened.compactMap(\.fastCGIAddress)
            addresses = own.isEmpty ? apache.global.flattened.compactMap(\.fastCGIAddress) : own
            let accounts = (apache.own + apache.global).flattened.named("assignuserid", "suexecusergroup", "user")
            serverUsers = Array(accounts.compactMap(\.arguments.first).prefix(1))
        }
        let used = pools.filter { pool in addresses.contains { pool.listens(at: $0, on: old) } }
        let users = used.isEmpty ? serverUsers : used.compactMap { $0["user"] }
        return users.isEmpty ? ["www-data"] : users
    }
}
