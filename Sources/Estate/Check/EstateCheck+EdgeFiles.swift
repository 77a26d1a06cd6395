import Escaping

extension EstateCheck {
    /// The size limit of each file, which is low because all of them share one Swarm config.
    private static let largestEdgeFile = 100 << 10

    /// Reads `edge.page` and the routes' trusted roots into the estate.
    static func addEdgeFiles(of estate: Estate, files: FileSource, places: KeyPositions, to result: inout CheckResult) {
        var wanted: [EdgeFile] = estate.writtenRoutes.compactMap(\.directives.rootFile)
        if let page = estate.edge.pageFile { wanted.append(page) }
        for file in wanted {
            do {
                let text = try edgeText(at: file.path, in: files)
                if file == estate.edge.pageFile {
                    result.estate?.edge.page = text
                } else {
                    let certificates = try PEMCertificates.read(text, path: file.path)
                    result.estate?.edge.trustedRoots[file.path] = certificates
                }
            } catch {
                let refusal = FileRefusal(error, reading: file.path)
                result.faults.append(places.fault(at: file.keyPath, refusal.problem, refusal.remedy))
            }
        }
    }

    private static func edgeText(at path: String, in files: FileSource) throws -> String {
        try files.check(path)
        guard !files.isDirectory(path), let text = try files.text(path) else {
            throw FileRefusal("there is no file `\(path)`", "use a path relative to the estate file")
        }
        guard !text.isEmpty else { throw FileRefusal("`\(path)` is empty", "check that this is the right file") }
        guard text.utf8.count <= largestEdgeFile else {
            throw FileRefusal("`\(path)` is larger than \(ByteCount.text(largestEdgeFile))", "use a smaller file")
        }
        guard !text.containsBytes("PRIVATE KEY-----") else {
            throw FileRefusal("`\(path)` contains a private key", "remove the key from the file")
        }
        return text
    }
}
