import FoundationEssentials

/// Detects containers that Docker is still creating. They have a directory but no `config.v2.json` yet.
struct ContainerFolders {
    var root = "/var/lib/docker/containers"
    /// The running Docker daemon. Directories that predate it were left by a killed daemon and are ignored.
    var docker: DockerProcess? = .running

    var isMaking: Bool {
        let files = FileManager.default
        return ((try? files.contentsOfDirectory(atPath: root)) ?? []).contains { name in
            let folder = "\(root)/\(name)"
            guard !files.fileExists(atPath: "\(folder)/config.v2.json"),
                let made = try? files.attributesOfItem(atPath: folder)[.modificationDate] as? Date
            else { return false }
            return docker.map { !$0.isYounger(than: made) } ?? true
        }
    }
}
