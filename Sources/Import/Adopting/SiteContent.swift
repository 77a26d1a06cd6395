import Escaping
import Estate

/// The directories, files and packages that a site consists of. Each keeps its old path in the container.
struct SiteContent {
    private static let maximumCheckedLinks = 20
    /// The paths that every site's image has, from the same packages as the old server.
    private static let imagePaths = [
        "/usr/share/apache2", "/usr/share/javascript", "/usr/share/php", "/usr/share/perl5", "/usr/share/zoneinfo",
        "/usr/lib/apache2", "/etc/ssl/certs/ca-certificates.crt", "/etc/mime.types", "/etc/apache2/magic",
        "/var/lib/php/sessions", "/var/lock/apache2", "/var/run/apache2", "/var/cache/apache2", "/dev/null",
    ]
    /// Whoever can write to a site can create links in it, so links into these directories are not followed.
    private static let systemPaths = [
        "/etc", "/root", "/boot", "/bin", "/sbin", "/lib", "/usr", "/proc", "/sys", "/dev", "/run", "/tmp", "/var/lib",
        "/var/log", "/var/spool", "/var/mail", "/var/backups",
    ]

    private let old: OldServer
    let root: String
    private(set) var directories: [String] = []
    private(set) var packages: [String] = []
    private var singleFiles: [String] = []
    private var visited: Set<String> = []
    /// The paths that are not carried over, each with the beginning of a sentence about what refers to it.
    private var omissions: [String: String] = [:]

    /// Collects a document root and everything that it depends on.
    ///
    /// - Parameter foreign: the logs and other sites' roots. A directory above the root stays if it holds one.
    init(root: String, of old: OldServer, avoiding foreign: [String] = []) {
        self.old = old
        self.root = root
        let parents = old.facts(.parent, about: root).filter { parent in
            !foreign.contains { Paths.isWithin($0, parent.value) }
        }
        let candidates = (old.facts(.project, about: root) + parents).map(\.value) + [root]
        guard let top = candidates.first(where: { old.size(of: $0) != nil }) else { return }
        addDirectories([top] + old.facts(.part, about: root).map(\.value))
        let reference = "The code in \(root) refers to"
        for sibling in old.facts(.sibling, about: root).map(\.value) {
            if foreign.contains(where: { Paths.isWithin($0, sibling) }) {
                omissions[sibling] = reference
            } else {
                add(sibling, reference: reference)
            }
        }
    }

    /// The directory that contains the document root.
    var top: String { directories.first { Paths.isWithin(root, $0) } ?? root }

    /// The files outside `directories`, such as a password file.
    var files: [String] { singleFiles.filter { !isInDirectory($0) } }

    var runsCode: Bool {
        directories.contains { old.found["path"]?[$0] == nil || !old.facts(.code, about: $0).isEmpty }
    }

    /// The links that leave the site's directories, and that the rehearsal must request.
    var checkedLinks: [String] {
        let links: [PathFact] = directories.flatMap { old.facts(.link, about: $0) }
        return links.filter { !isStateless($0.value) }.prefix(Self.maximumCheckedLinks).map(\.source)
    }

    /// The settings files and scripts that may contain a database password.
    var settings: [String] { old.files.filter { contains($0.key) }.sorted(by: <).map(\.value) }

    func contains(_ path: String) -> Bool { isInDirectory(path) || singleFiles.contains(path) }

    /// Whether the path exists on the old server, and would be missing in the container.
    func lacks(_ path: String) -> Bool {
        old.exists(path) && !contains(path) && !Self.isInImage(path)
            && !(installablePackage(for: path).map(packages.contains) ?? false)
    }

    /// Whether the image can provide the path, so that several sites can have it without sharing any data.
    func isStateless(_ path: String) -> Bool {
        let isUnusedCGIDirectory = path == "/usr/lib/cgi-bin" && old.size(of: path)?.files == 1
        return !old.exists(path) || Self.isInImage(path) || isUnusedCGIDirectory || installablePackage(for: path) != nil
    }

    /// Adds a path that the web server's configuration names.
    mutating func add(_ path: String) { addDirectories(admit(path)) }

    /// Adds a path that a file of the site names. Such a file is less trusted than the web server's configuration.
    ///
    /// - Parameter reference: the beginning of a sentence that ends with the path.
    mutating func add(_ path: String, reference: String) { addDirectories(admit(path, reference: reference)) }

    /// A decision for each path that the site refers to and that stays on the old server.
    var decisions: [MoveDecision] {
        let paths = omissions.filter { !contains($0.key) && !Self.isInImage($0.key) }.sorted(by: <).map { path, start in
            MoveDecision(name: MoveDecision.name("path", for: path), text: Self.staysBehind(path, reference: start))
        }
        let scripts = directories.flatMap { old.facts(.foreignScript, about: $0) }.map { script in
            MoveDecision(
                name: MoveDecision.name("script", for: script.value),
                text: "The image has no interpreter for \(script.value). Install it in the Dockerfile."
            )
        }
        return paths + scripts
    }

    static func staysBehind(_ path: String, reference: String) -> String {
        "\(reference) \(path), which stays on the old server. If the site needs it, mount it in compose.yaml. "
            + "To have a directory copied, also add it to `folders` in moving.json."
    }

    private mutating func addDirectories(_ paths: [String]) {
        var pending = paths
        while !pending.isEmpty {
            let new = pending.filter { old.size(of: $0) != nil && visited.insert($0).inserted }
            for path in new where !isInDirectory(path) {
                directories = directories.filter { !Paths.isWithin($0, path) } + [path]
            }
            pending = new.flatMap { followReferences(in: $0) }
        }
    }

    /// Returns the further directories to which the links in a directory lead.
    private mutating func followReferences(in directory: String) -> [String] {
        for fact in old.facts(.mention, about: directory) + old.facts(.indirectLink, about: directory) {
            omissions[fact.value] = "\(fact.source) refers to"
        }
        for fact in old.facts(.closedLink, about: directory) {
            omissions[fact.value] = "The user www-data may not follow the link \(fact.source) to"
        }
        return old.facts(.link, about: directory).flatMap { admit($0.value, reference: "\($0.source) is a link to") }
    }

    private mutating func admit(_ path: String, reference: String) -> [String] {
        let spellings = [path] + old.facts(.real, about: path).map(\.value)
        let isSystem = spellings.contains { spelling in Self.systemPaths.contains { Paths.isWithin(spelling, $0) } }
        let isApplication = !old.facts(.part, about: path).isEmpty && !Self.isDatabaseConsole(path)
        guard old.exists(path), !isSystem || isApplication || isStateless(path) else {
            omissions[path] = reference
            return []
        }
        return admit(path)
    }

    /// Records a package or a single file. For a directory, it returns the directories to add.
    private mutating func admit(_ path: String) -> [String] {
        guard !contains(path), !Self.isInImage(path) else { return [] }
        if let name = installablePackage(for: path) { packages = (packages + [name]).unique }
        guard !isStateless(path) else { return [] }
        if old.size(of: path) != nil { return [path] + old.facts(.part, about: path).map(\.value) }
        if let text = old.files[path], !FileText.isBinary(text) {
            singleFiles.append(path)
        } else {
            omissions[path] = "The site uses"
        }
        return []
    }

    /// Whether the path belongs to a tool that administers all of the old server's databases.
    static func isDatabaseConsole(_ path: String) -> Bool {
        ["/usr/share/phpmyadmin", "/usr/share/adminer", "/etc/adminer"].contains { Paths.isWithin(path, $0) }
    }

    /// Returns the package that provides a path. An application is copied instead, which keeps its version and data.
    private func installablePackage(for path: String) -> String? {
        old.facts(.part, about: path).isEmpty ? old.facts(.package, about: path).first?.value : nil
    }

    private func isInDirectory(_ path: String) -> Bool { directories.contains { Paths.isWithin(path, $0) } }

    private static func isInImage(_ path: String) -> Bool { imagePaths.contains { Paths.isWithin(path, $0) } }
}
