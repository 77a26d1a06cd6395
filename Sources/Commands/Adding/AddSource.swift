import Engines
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Synchronization

/// Where an application's files come from: this machine or a web server. Paths count from the root of either, and it remembers
/// those that were asked for, so that no more is copied than the Compose file needs.
final class AddSource: Sendable {
    private struct State {
        /// Nil for what is not there.
        var files: [String: String?] = [:]
        var directories: Set<String> = []
        var toDownload: Set<String> = []
    }

    /// Scheme and host; nil for this machine.
    let server: String?
    private let path: String
    private let state = Mutex(State())

    init(_ given: String) {
        let parts = Self.raw(given).splitBytes(at: "/", keepingEmpty: true)
        guard parts.count > 2, ["http:", "https:"].contains(parts[0]) else {
            (server, path) = (
                nil, String(HostFile.followed(Paths.join(FileManager.default.currentDirectoryPath, given)).dropFirst())
            )
            return
        }
        (server, path) = (
            parts.prefix(3).joined(separator: "/"), Paths.join("", "./" + parts.dropFirst(3).joined(separator: "/"))
        )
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
        FileSource { [self] path in
            state.withLock { state in
                if let known = state.files[path] { return known }
                let content = server == nil ? HostFile.read("/" + path).map(FileText.text) : nil
                if server == nil || Self.isOutside(path) {
                    state.files[path] = .some(content)
                } else {
                    state.toDownload.insert(path)
                }
                return content
            }
        } isDirectory: { [self] path in
            guard server == nil, FileSystem.isDirectory("/" + path) else { return false }
            state.withLock { _ = $0.directories.insert(path) }
            return true
        }
    }

    /// The files that were read, without those of absolute paths.
    var found: [String: String] {
        state.withLock { $0.files.compactMapValues(\.self).filter { !Self.isOutside($0.key) } }
    }
    var directories: [String] { state.withLock { $0.directories.sorted() } }
    var asked: [String] { state.withLock { Array($0.files.keys) + $0.directories + $0.toDownload } }

    static func isOutside(_ path: String) -> Bool { Paths.isAbsolute(path) || path.splitBytes(at: "/").first == ".." }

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
                state.withLock { $0.files[path] = .some(content) }
            }
        }
    }

    private func content(of address: String) async throws -> String? {
        do {
            guard let bytes = try await Web.download(address, limit: 2 << 20) else { return nil }
            // Servers answer with a page for a directory, and some for what they do not have.
            let start = String(decoding: bytes.prefix(20), as: UTF8.self).lowercased()
            return ["<!doctype html", "<html"].contains(where: start.hasPrefix) && !address.hasSuffix(".html")
                ? nil : FileText.text(of: bytes)
        } catch is Web.TooLarge {
            throw Failure(.invalid, "\(address) is larger than 2 MiB", next: "download its directory, and add that")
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
