import Engines
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Import
import Planning
import Synchronization
import Workspace

/// Where an application's files come from: this machine or a web server. Paths count from the root of either, and it remembers
/// those that were asked for, so that no more is copied than the Compose file needs.
final class AddSource: Sendable {
    private struct State {
        /// Nil for what is not there.
        var files: [String: String?] = [:]
        var directories: Set<String> = []
        var toDownload: Set<String> = []
        var bytes = 0
    }

    /// Scheme and host; nil for this machine.
    let server: String?
    /// Nil for a web server.
    let boundary: SourceBoundary?
    private let path: String
    private let state = Mutex(State())

    /// - Parameter allowed: paths outside the source that it may read too.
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

    /// The address of the file itself, for that of its page at GitHub or GitLab.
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
        source.check = { [boundary] path in try boundary?.check(Paths.join("/", path)) }
        return source
    }

    private func read(_ path: String) throws -> String? {
        if let known = state.withLock({ $0.files[path] }) { return known }
        guard boundary != nil || Self.isOutside(path) else {
            state.withLock { _ = $0.toDownload.insert(path) }
            return nil
        }
        let place = Paths.join("/", path)
        if !FileSystem.isDirectory(place) { try boundary?.check(place) }
        let content = try boundary?.files.read(place).map(FileText.text)
        try keep(content, of: path)
        return content
    }

    private func keep(_ content: String?, of path: String) throws {
        try state.withLock { state in
            state.bytes += content?.utf8.count ?? 0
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

    /// The files that were read, without those of absolute paths.
    var found: [String: String] {
        state.withLock { $0.files.compactMapValues(\.self).filter { !Self.isOutside($0.key) } }
    }
    var directories: [String] { state.withLock { $0.directories.sorted() } }
    var asked: [String] { state.withLock { Array($0.files.keys) + $0.directories + $0.toDownload } }

    static func isOutside(_ path: String) -> Bool { !Paths.staysInside(path) }

    func composeFile() async throws -> String {
        let isFile =
            server == nil ? !FileSystem.isDirectory("/" + path) : path.hasSuffix(".yaml") || path.hasSuffix(".yml")
        for candidate in isFile ? [path] : StackAddition.usualNames.map({ Paths.join(path, $0) }) + [path] {
            try await download { _ = try? files.read(candidate) }
            if try files.read(candidate) != nil { return candidate }
        }
        throw Failure(
            .invalid,
            "there is no Compose file at \(server ?? "")/\(path)",
            next: "name the file, or a directory with a compose.yaml or docker-compose.yml"
        )
    }

    /// Downloads what `reading` asks for, until it asks for nothing new.
    func download(for reading: () -> Void) async throws {
        while let server {
            reading()
            let (paths, known) = state.withLock { state in
                defer { state.toDownload = [] }
                return (state.toDownload.sorted(), state.files.count)
            }
            guard !paths.isEmpty else { return }
            guard known + paths.count <= 200 else {
                throw Failure(.invalid, "it names more than 200 files", next: "download its directory, and add that")
            }
            for path in paths {
                let content = try await content(of: "\(server)/\(path.replacingBytes(" ", with: "%20"))")
                try keep(content, of: path)
            }
        }
    }

    private func content(of address: String) async throws -> String? {
        do {
            guard let bytes = try await Web.download(address, limit: Limit.fileBytes.maximum) else { return nil }
            // Servers answer with a page for a directory, and some for what they do not have.
            let start = String(decoding: bytes.prefix(20), as: UTF8.self).lowercased()
            return ["<!doctype html", "<html"].contains(where: start.hasPrefix) && !address.hasSuffix(".html")
                ? nil : FileText.text(of: bytes)
        } catch is Web.TooLarge {
            throw Failure(
                .invalid,
                "\(address) is larger than \(Limit.fileBytes.amount)",
                next: "download its directory, and add that"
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
