import Escaping
import Estate

/// The symbolic links through which a site reaches its directories, such as `current` or a `/var/www` on another disk.
/// The directories are copied under their real paths, so that relative links in them resolve as they did.
struct SiteLinks {
    /// The resolved target of each link.
    private(set) var targets: [String: String] = [:]

    mutating func add(onTheWayTo path: String, on old: OldServer) {
        for link in old.facts(.through, about: path) { targets[link.source] = link.value }
    }

    mutating func add(_ other: SiteLinks) { targets.merge(other.targets) { own, _ in own } }

    func resolved(_ path: String) -> String {
        Paths.components(of: path).reduce("/") { directory, name in
            let next = Paths.join(directory, name)
            return targets[next] ?? next
        }
    }

    /// Returns real directories, followed by the other paths under which they or their parts can be reached.
    func spellings(of directories: [String]) -> [String] {
        var all = directories
        for (link, target) in targets.sorted(by: >) {
            if all.contains(where: { Paths.isWithin(target, $0) }) { all.append(link) }
            all += all.filter { $0 != target && Paths.isWithin($0, target) }.map {
                Paths.join(link, Paths.rest(of: $0, behind: target))
            }
        }
        return all.unique
    }

    /// Returns the links that no copied directory contains, so that the image must create them.
    func outside(_ directories: [String]) -> [String: String] {
        targets.filter { link, _ in !directories.contains { Paths.isWithin(link, $0) } }
    }
}
