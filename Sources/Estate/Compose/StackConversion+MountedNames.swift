import Escaping

/// Searches the files that services mount for the container names of other services.
extension StackConversion {
    /// Returns the container names that occur in a config, secret or directory that another service mounts.
    func containerNamesInFiles(of services: [ServiceConversion]) -> Set<String> {
        var owners: [String: String] = [:]
        var fileReaders: [String: Set<String>] = [:]
        var directoryReaders: [String: Set<String>] = [:]
        for service in services {
            if let name = service.containerName, name != service.name { owners[name] = service.name }
            for key in service.usedConfigs { fileReaders["configs/\(key)", default: []].insert(service.name) }
            for key in service.usedSecrets { fileReaders["secrets/\(key)", default: []].insert(service.name) }
            for volume in service.usedVolumes where service.parts.volumes.own[volume]?.seed != nil {
                guard let path = service.parts.directories[volume] else { continue }
                directoryReaders[path, default: []].insert(service.name)
            }
        }
        guard !owners.isEmpty else { return [] }
        var found: Set<String> = []
        func search(_ content: [UInt8], readers: Set<String>) {
            for word in Self.possibleHosts(in: content) {
                if let owner = owners[word], readers.contains(where: { $0 != owner }) { found.insert(word) }
            }
        }
        for file in attachments { search(file.content.revealBytes(), readers: fileReaders[file.path] ?? []) }
        for path in directoryReaders.keys.sorted() {
            for file in files.settingsFiles(in: path) { search(file, readers: directoryReaders[path] ?? []) }
        }
        return found
    }

    /// Returns the words of a file in any format, except the components of paths.
    private static func possibleHosts(in content: [UInt8]) -> [String] {
        guard let text = String(validating: content, as: UTF8.self) else { return [] }
        return Set(text.splitBytes(atAnyOf: " \t\r\n,;:=@|()[]{}<>?\"'`$\\")).map { word in
            word.trimmingBytePrefix("-").trimmingBytePrefix("//").bytes(before: "/")
        }
    }
}
