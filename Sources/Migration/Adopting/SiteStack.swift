import Escaping
import Estate

/// The image and the services that run one site, or several sites that share data. Jobs and other writers add to it
/// before its files are written.
struct SiteStack {
    struct Service {
        var name: String
        /// The beginning of the names of the service's files in the stack's directory.
        var filePrefix = ""
        var content: SiteContent?
        /// The entries for `volumes` that mount single files.
        var fileMounts: [String] = []
        var environment: [String: String] = [:]
        /// The scripts to mount, by their file names in the stack's directory.
        var scripts: [String: OldScript] = [:]
        /// The command of a service that does not run the web server.
        var command: [String]?
    }

    var image: SiteImage?
    /// The Dockerfile's instructions that start the web server.
    var ending = ""
    var services: [Service] = []

    var contents: [SiteContent] { services.compactMap(\.content) }

    var links: SiteLinks { contents.reduce(into: SiteLinks()) { $0.add($1.links) } }

    /// The directories of all services, without those that lie inside another.
    var directories: [String] {
        let all = contents.flatMap(\.directories).unique
        return all.filter { path in !all.contains { $0 != path && Paths.isWithin(path, $0) } }
    }

    /// Returns the position of the first service that has one of the paths, or else of the first service.
    func indexOfService(for paths: [String]) -> Int? {
        services.firstIndex { service in paths.contains { service.content?.contains($0) == true } }
            ?? services.indices.first
    }
}

extension Application {
    /// The application's directories under all the paths that lead to them on the old server.
    var directories: [String] { sites.links.spellings(of: plan.folders.map(\.path)) }

    /// Plans the sites' volumes, and writes the Compose file and the Dockerfile. A later call replaces the results.
    mutating func writeSiteFiles() {
        guard let image = sites.image, let tag = plan.build else { return }
        planFolders()
        var document = YAMLValue.mapping([])
        for service in sites.services { document.set(["services", service.name], to: entry(of: service, image: tag)) }
        for folder in plan.folders { document.set(["volumes", shortName(of: folder)], to: .mapping([])) }
        for file in sites.services.flatMap(\.scripts.keys).sorted() {
            document.set(["secrets", file, "file"], to: .text("./\(file)"))
        }
        files["compose.yaml"] = document.block
        files["Dockerfile"] = image.dockerfile(links: sites.links.outside(sites.directories), ending: sites.ending)
        files["with-database"] = SiteImage.starter
        for cluster in localServices.compactMap(\.postgres) { writeFiles(for: cluster, like: image) }
    }

    /// Returns the entries for `volumes` that mount the folders with some directories at their old paths.
    func volumeMounts(for directories: [String]) -> [String] {
        let used = plan.folders.filter { folder in directories.contains { Paths.isWithin($0, folder.path) } }
        return used.map { "\(shortName(of: $0)):\(Escape.dollars($0.path))" }
    }

    private func shortName(of folder: MovePlan.Folder) -> String { folder.volume.trimmingBytePrefix("\(name)_") }

    private mutating func planFolders() {
        let top = sites.contents.first?.top ?? ""
        let logs = sites.contents.flatMap(\.surroundings.logs).map(sites.links.resolved).unique
        plan.folders = []
        for (index, path) in sites.directories.enumerated() {
            _ = volume(for: path, called: Paths.isWithin(top, path) ? "files" : path.lowercased())
            let inside = logs.filter { Paths.isWithin($0, path) }.map { Paths.rest(of: $0, behind: path) }
            if !inside.isEmpty { plan.folders[index].excluded = inside }
        }
    }

    private func entry(of service: SiteStack.Service, image: String) -> YAMLValue {
        var entry = YAMLValue.texts(["image": image])
        if let command = service.command {
            entry["command"] = .inline(.texts(command.map(Escape.dollars)))
            // The image's own signal is meant for the web server.
            entry["stop_signal"] = .text("SIGTERM")
        }
        entry["environment"] = .texts(service.environment)
        entry["volumes"] = .texts(volumeMounts(for: service.content?.directories ?? []) + service.fileMounts.unique)
        let scripts: [YAMLValue] = service.scripts.sorted { $0.key < $1.key }.map { file, script in
            var mount = YAMLValue.texts(["source": file, "target": Escape.dollars(script.path)])
            mount["uid"] = .text("\(script.owner)")
            mount["gid"] = .text("\(script.group)")
            mount["mode"] = .number("0" + String(script.mode, radix: 8))
            return .inline(mount)
        }
        if !scripts.isEmpty { entry["secrets"] = .list(scripts) }
        return entry
    }
}
