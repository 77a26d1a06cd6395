import Escaping
import Estate
import Import

/// Finds the URL paths that a site protects, aliases or redirects, so that the rehearsal can compare them.
struct ApacheLocations {
    private let directives: [ApacheDirective]
    /// The directory that each URL path serves.
    private var directories: [String: String] = [:]

    init(_ directives: [ApacheDirective], root: String?) {
        self.directives = directives
        for alias in directives.named("alias", "scriptalias") where alias.arguments.count == 2 {
            directories[alias.arguments[0]] = alias.neededPath
        }
        if let root { directories["/"] = root }
    }

    /// Returns the percent-encoded paths.
    ///
    /// - Parameter links: the symbolic links that lead out of the site's directories.
    func paths(links: [String] = []) -> [String] {
        let all: [String] = directives.flatMap { urls(of: $0, in: ["/"]) } + links.flatMap { urls(ofFile: $0) }
        return all.filter { Paths.isAbsolute($0) && !$0.containsByte(of: "*?[") }.unique.map { path in
            path.splitBytes(at: "/", keepingEmpty: true).map(Escape.url).joined(separator: "/")
        }
    }

    /// - Parameter scope: the URL paths of the section that contains the directive.
    private func urls(of directive: ApacheDirective, in scope: [String]) -> [String] {
        let first = directive.arguments.first ?? ""
        let children = directive.children ?? []
        var inner = scope
        switch directive.key {
        case "alias", "redirect", "redirectpermanent", "redirecttemp":
            return Array(directive.arguments.filter(Paths.isAbsolute).prefix(1))
        // A request for the alias of a single script would run that script.
        case "scriptalias": return first.hasByteSuffix("/") ? [first] : []
        case "directory":
            inner = (directive.directory.map { urls(ofFile: $0) } ?? []).map { $0.hasByteSuffix("/") ? $0 : $0 + "/" }
        // Apache's status pages differ on every request.
        case "location": inner = children.contains { $0.argumentText.hasBytePrefix("server-") } ? [] : [first]
        case "files": inner = first == "~" ? [] : scope.map { Paths.join($0, first) }
        case "directorymatch", "locationmatch", "filesmatch": inner = []
        default: break
        }
        return directive.restrictsAccess ? scope : children.flatMap { urls(of: $0, in: inner) }
    }

    private func urls(ofFile path: String) -> [String] {
        directories.filter { Paths.isWithin(path, $0.value) }.sorted(by: <).map { url, directory in
            Paths.join(url, Paths.rest(of: path, behind: directory))
        }
    }
}
