import Engines
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Import
import Planning
import Synchronization
import Workspace

/// Reads an application's files for `trivet add`, from this machine or a web server. Paths are relative to the root of
/// either. It records the requested paths, so that only the files that the Compose file needs are copied.
final class AddSource: Sendable {
    private struct State {
        /// The file contents by path. A nil value means that the file does not exist.
        var files: [String: [UInt8]?] = [:]
        var directories: Set<String> = []
        var toDownload: Set<String> = []
        var bytes = 0
    }

    /// The scheme and host of the web server, or nil for a local source.
    let server: String?
    /// The local paths that may be read, or nil for a web server.
    let boundary: SourceBoundary?
    private let path: String
    private let state = Mutex(State())

    /// Creates a source from a URL or a local path.
    ///
    /// - Parameter allowed: additional paths outside the source directory that may be read.
    init(_ given: String, allowing allowed: [String] = [], for workspace: Workspace) throws {
        let parts = Self.raw(given).splitBytes(at: "/", keepingEmpty: true)
        if parts.count > 2, ["http:", "https:"].contains(parts[0]) {
            server = parts.prefix(3).joined(separator: "/")
            path = Paths.join("", "./" + parts.dropFirst(3).joined(separator: "/"))
            boundary = nil
        } else {
            let real = HostFile.followed(Paths.join(FileManager.default.currentDirectoryPath, given))
            let root = FileSystem.isDirectory(real) ? real : Paths.directory(of: real)
            server = nil
            path = real.trimmingBytePrefix("/")
            boundary = try SourceBoundary(root: root, allowed: allowed, in: workspace)
        }
    }

    /// Converts the URL of a GitHub or GitLab page to the URL of the raw file.
    static func raw(_ address: String) -> String {
        guard address.hasPrefix("http"), address.contains("://") else { return address }
        let plain = String(address.prefix { $0 != "?" && $0 != "#" })
        guard plain.hasBytePrefix("https://github.com/") else {
            return plain.replacingBytes("/-/blob/", with: "/-/raw/").replacingBytes("/-/tree/", with: "/-/raw/")
        }
        let parts = plain.splitBytes(at: "/").dropFirst(2)
        guard parts.dropFirst(2).first.map({ ["blob", "tree", "raw"].contains(String($0)) }) ?? true else {
            return plain
        }
        let rest = parts.count > 3 ? parts.dropFirst(3).joined(separator: "/") : "HEAD"
        return "https://raw.githubusercontent.com/\(parts.prefix(2).joined(separator: "/"))/\(rest)"
    }

    var files: FileSource {
        var source = FileSource(read) { [self] path in
            guard server == nil, GuardedFiles.realPath("/" + path).map(FileSystem.isDirectory) == true else {
                return false
            }
            state.withLock { _ = $0.directories.insert(path) }
            return true
        }
        source.list = { path in try FileManager.default.contentsOfDirectory(atPath: "/" + path) }
        source.check = { [boundary] path in try boundary?.check(Paths.join("/", path)) }
        return source
    }

    private func read(_ path: String) throws -> [UInt8]? {
        if let known = state.withLock({ $0.files[path] }) { return known }
        guard boundary != nil || Self.isOutside(path) else {
            state.withLock { _ = $0.toDownload.insert(path) }
            return nil
        }
        let place = Paths.join("/", path)
        if !FileSystem.isDirectory(place) { try boundary?.check(place) }
        let content = try boundary?.files.read(place)
        try keep(content, of: path)
        return content
    }

    private func keep(_ content: [UInt8]?, of path: String) throws {
        try state.withLock { state in
            state.bytes += content?.count ?? 0
            guard state.bytes <= Limit.attachedBytes.maximum else {
                throw FileRefusal(Limit.attachedBytes.problem, Limit.attachedBytes.remedy)
            }
            state.files[path] = .some(content)
        }
    }

    /// The files that were read by their absolute paths. They are not copied.
    var absoluteFiles: [String] {
        state.withLock { $0.files.compactMapValues(\.self) }.keys.filter { Paths.isAbsolute($0) && $0 != "/dev/null" }
    }

    /// The contents of the files that were read, except those with absolute paths.
    var found: [String: [UInt8]] {
        state.withLock { $0.files.compactMapValues(\.self).filter { !Self.isOutside($0.key) } }
    }
    var directories: [String] { state.withLock { $0.directories.sorted() } }
    var asked: [String] { state.withLock { Array($0.files.keys) + $0.directories + $0.toDownload } }

    func origin(for workspace: Workspace) -> AdditionChoices.Origin {
        guard server == nil else { return .download }
        return Paths.isWithin("/" + path, HostFile.followed(workspace.directory)) ? .estate : .directory
    }

    /// Whether the source is in a Git repository. One that covers the home directory is for the operator's settings.
    var isInRepository: Bool {
        let home = HostFile.followed(ProcessInfo.processInfo.environment["HOME"] ?? "/root")
        var place: String = boundary?.root ?? "/"
        while !Paths.isWithin(home, place), !Paths.components(of: place).isEmpty {
            if HostFile.exists("\(place)/.git") { return true }
            place = Paths.directory(of: place)
        }
        return false
    }

    static func isOutside(_ path: String) -> Bool { !Paths.staysInside(path) }

    func composeFile() async throws -> String {
        let isFile =
            server == nil ? !FileSystem.isDirectory("/" + path) : path.hasSuffix(".yaml") || path.hasSuffix(".yml")
        for candidate in isFile ? [path] : StackAddition.usualNames.map({ Paths.join(path, $0) }) + [path] {
            try await download { _ = try? files.read(candidate) }
            if try files.read(candidate) != nil { return candidate }
        }
        var next = "specify the file, or a directory with a compose.yaml or docker-compose.yml"
        let name = Paths.name(of: path)
        if server == nil, Names.isStack(name), !HostFile.exists("/" + path) {
            next += ". Trivet does not search catalogues, but takes the address of a template from Coolify, Dokploy or "
            next += "Umbrel, such as https://github.com/getumbrel/umbrel-apps/tree/master/\(name)"
        }
        throw Failure(.invalid, "there is no Compose file at \(server ?? "")/\(path)", next: next)
    }

    /// Calls `reading` and downloads the files that it requested, until it requests no new ones.
    func download(for reading: () -> Void) async throws {
        while let server {
            reading()
            let (paths, known) = state.withLock { state in
                defer { state.toDownload = [] }
                return (state.toDownload.sorted(), state.files.count)
            }
            guard !paths.isEmpty else { return }
            guard known + paths.count <= 200 else {
                throw Failure(
                    .invalid,
                    "the Compose file refers to more than 200 files",
                    next: "download its directory, and add the local copy"
                )
            }
            for path in paths {
                let content = try await content(of: "\(server)/\(path.replacingBytes(" ", with: "%20"))")
                try keep(content, of: path)
            }
        }
    }

    private func content(of address: String) async throws -> [UInt8]? {
        do {
            guard let bytes = try await Web.download(address, limit: Limit.fileBytes.maximum) else { return nil }
            // Treat an HTML page as a missing file. Servers return one for directories, and some for unknown paths.
            let start = String(decoding: bytes.prefix(20), as: UTF8.self).lowercased()
            return ["<!doctype html", "<html"].contains(where: start.hasPrefix) && !address.hasSuffix(".html")
                ? nil : bytes
        } catch is Web.TooLarge {
            throw Failure(
                .invalid,
                "\(address) is larger than \(Limit.fileBytes.amount)",
                next: "download its directory, and add the local copy"
            )
        } catch let failure as Web.Failure {
            throw Failure(
                .unreachable,
                "\(address) cannot be downloaded",
                words: "\(failure)",
                next: "check the address, or add a copy of the file"
            )
        }
    }
}
