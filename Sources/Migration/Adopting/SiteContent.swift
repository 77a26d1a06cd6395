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
    let surroundings: SiteSurroundings
    /// The real paths of the directories to copy. None lies inside another.
    private(set) var directories: [String] = []
    private(set) var links = SiteLinks()
    private var pathPackages: [String] = []
    private var singleFiles: [String] = []
    private var visited: Set<String> = []
    /// The paths that are not carried over, each with the beginning of a sentence about what refers to it.
    private var omissions: [String: String] = [:]

    /// Collects a document root, the home around it, and everything that they depend on.
    init(root: String, of old: OldServer, in surroundings: SiteSurroundings) {
        self.old = old
        self.root = root
        self.surroundings = surroundings
        guard old.size(of: root) != nil else { return }
        addDirectories(home + [root] + old.facts(.part, about: root).map(\.value))
        let reference = "The code in \(root) refers to"
        for sibling in old.facts(.sibling, about: root).map(\.value) {
            if surroundings.holdsOtherSite(sibling) {
                omissions[sibling] = reference
            } else {
                add(sibling, reference: reference)
            }
        }
        if runsCode { addNeighbours() }
    }

    /// The directories above the root that move whole. Sites of one project move together, but a mere parent stays if
    /// it holds another site.
    private var home: [String] {
        let parents = old.facts(.parent, about: root).map(\.value).filter { !surroundings.holdsOtherSite($0) }
        return (old.facts(.project, about: root).map(\.value) + parents).filter { !surroundings.holdsMount($0) }
    }

    private mutating func addNeighbours() {
        for directory in writable(.neighbour, about: root) where !contains(directory) {
            guard !surroundings.isForeign(directory) else { continue }
            let reference = "This site and others can write to"
            if surroundings.isContested(directory) { omissions[directory] = reference } else { add(directory) }
        }
    }

    private func writable(_ kind: PathFact.Kind, about path: String) -> [String] {
        old.facts(kind, about: path).filter { surroundings.users.contains($0.source) }.map(\.value)
    }

    /// The directory that contains the document root.
    var top: String { directories.first { Paths.isWithin(links.resolved(root), $0) } ?? root }

    /// The directories under all the paths that lead to them.
    var spellings: [String] { links.spellings(of: directories) }

    /// The packages that provide the site's files, and the programs and data that its code uses.
    var packages: [String] {
        (pathPackages + programs.compactMap(\.packageName) + facts(.dataPackage).map(\.value)).unique
    }

    private func facts(_ kind: PathFact.Kind) -> [PathFact] { directories.flatMap { old.facts(kind, about: $0) } }

    private var programs: [OldProgram] { facts(.program).compactMap { OldProgram($0.value, on: old) }.unique }

    /// The files outside `directories`, such as a password file.
    var files: [String] { singleFiles.filter { !isInDirectory($0) } }

    var runsCode: Bool {
        directories.contains { old.found["path"]?[$0] == nil || !old.facts(.code, about: $0).isEmpty }
    }

    /// The links that leave the site's directories, and that the rehearsal must request.
    var checkedLinks: [String] {
        let realRoot = links.resolved(root)
        let leaving: [PathFact] = (directories + [realRoot]).unique.flatMap { old.facts(.link, about: $0) }
        let sources = leaving.filter { !isStateless($0.value) }.map(\.source).unique.prefix(Self.maximumCheckedLinks)
        return sources.map {
            Paths.isWithin($0, realRoot) ? Paths.join(root, Paths.rest(of: $0, behind: realRoot)) : $0
        }
    }

    /// The settings files and scripts that may contain a database password.
    var settings: [String] { old.files.filter { contains($0.key) }.sorted(by: <).map(\.value) }

    func contains(_ path: String) -> Bool { isInDirectory(path) || singleFiles.contains(path) }

    /// Whether the path exists on the old server, and would be missing in the container.
    func lacks(_ path: String) -> Bool {
        old.exists(path) && !contains(path) && !Self.isInImage(path)
            && !(installablePackage(for: path).map(pathPackages.contains) ?? false)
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

    /// A decision for each path and program that the site refers to and that stays on the old server.
    var decisions: [MoveDecision] {
        let paths = omissions.filter { !contains($0.key) && !Self.isInImage($0.key) }.sorted(by: <).map { path, start in
            MoveDecision(name: MoveDecision.name("path", for: path), text: Self.staysBehind(path, reference: start))
        }
        let lacking = programs.filter(\.isUnpackaged).map { program in
            MoveDecision(
                name: MoveDecision.name("program", for: program.name),
                text:
                    "The site's code calls \(program.title), which belongs to no package. Install it in the Dockerfile."
            )
        }
        return paths + lacking
    }

    /// Returns the programs on the old server to which the site seems to connect.
    ///
    /// - Parameter usesMariaDB: whether the site has a MariaDB login, and so has not chosen another database.
    func localServices(usesMariaDB: Bool) -> [LocalService] {
        let optional: [PathFact] = usesMariaDB ? [] : facts(.optionalService)
        var seen: Set<String> = []
        return (facts(.service) + optional).filter { seen.insert($0.value).inserted }.map { LocalService($0, on: old) }
    }

    static func staysBehind(_ path: String, reference: String) -> String {
        "\(reference) \(path), which stays on the old server. If the site needs it, mount it in compose.yaml. "
            + "To have a directory copied, also add its `path` and `volume` to `folders` in moving.json."
    }

    private mutating func addDirectories(_ paths: [String]) {
        var pending = paths
        while !pending.isEmpty {
            for path in pending { links.add(onTheWayTo: path, on: old) }
            let new = pending.map(links.resolved).filter { old.size(of: $0) != nil && visited.insert($0).inserted }
            for path in new where !isInDirectory(path) {
                directories = directories.filter { !Paths.isWithin($0, path) } + [path]
            }
            pending = new.flatMap { followReferences(in: $0) }
        }
    }

    /// Returns the further directories to which a directory links or writes, and the repositories that deploy to it.
    private mutating func followReferences(in directory: String) -> [String] {
        for fact in old.facts(.mention, about: directory) + old.facts(.indirectLink, about: directory) {
            omissions[fact.value] = "\(fact.source) refers to"
        }
        for fact in old.facts(.closedLink, about: directory) {
            omissions[fact.value] = "The user www-data may not follow the link \(fact.source) to"
        }
        var stores = writable(.writable, about: directory).filter { !surroundings.holdsMount($0) }
        stores += old.facts(.repository, about: directory).map(\.value)
        let linked = old.facts(.link, about: directory)
        return stores.flatMap { admit($0) } + linked.flatMap { admit($0.value, reference: "\($0.source) is a link to") }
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
        guard !Self.isInImage(path) else { return [] }
        if !isStateless(path) { links.add(onTheWayTo: path, on: old) }
        guard !contains(path) else { return [] }
        if let name = installablePackage(for: path) { pathPackages = (pathPackages + [name]).unique }
        guard !isStateless(path) else { return [] }
        if old.size(of: path) != nil { return [path] + old.facts(.part, about: path).map(\.value) }
        if old.text("file", path) != nil {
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

    private func isInDirectory(_ path: String) -> Bool {
        let real = links.resolved(path)
        return directories.contains { Paths.isWithin(path, $0) || Paths.isWithin(real, $0) }
    }

    private static func isInImage(_ path: String) -> Bool { imagePaths.contains { Paths.isWithin(path, $0) } }
}
