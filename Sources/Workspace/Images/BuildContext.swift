import Estate
import FoundationEssentials
import Glibc
import Hosts
import Planning
import Systems

/// The files of a directory that are sent to `docker build`.
package struct BuildContext: Sendable {
    /// The archive entries, with paths under ``ImageScript/Place/context``.
    package private(set) var entries: [ArchiveEntry] = []
    /// The size in bytes of each top-level file or directory.
    private(set) var sizes: [String: Int] = [:]
    /// The estate's own files, such as its secrets, that were found in the directory and excluded.
    package private(set) var own: [String] = []
    private var unreadable: [String] = []
    private let directory: String
    private let rules: IgnoreRules
    private let kept: Set<String>
    private let keys: [[UInt8]]

    /// Lists the files of the directory that belong in the build context.
    ///
    /// - Parameters:
    ///   - directory: an absolute path with symlinks resolved.
    ///   - kept: the resolved absolute paths of files that must never be sent.
    ///   - keys: the contents of the operator's key files. No copy of one is sent, whatever its name.
    /// - Throws: ``Failure`` that lists the unreadable files.
    init(_ directory: String, leavingOut rules: IgnoreRules, neverSending kept: Set<String>, keys: [[UInt8]]) throws {
        self.keys = keys
        self.directory = directory
        self.rules = rules
        self.kept = kept
        read([])
        guard unreadable.isEmpty else {
            throw Failure(
                .invalid,
                "some files in the build context cannot be read",
                words: (unreadable.prefix(8) + (unreadable.count > 8 ? ["and \(unreadable.count - 8) more"] : []))
                    .joined(separator: "\n"),
                next: "fix their permissions, or add them to `.dockerignore`"
            )
        }
    }

    package var size: Int { sizes.values.reduce(0, +) }

    /// Lists up to three of the largest top-level entries, to explain a large build context.
    package var largest: String {
        sizes.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(3).filter { $0.value > size / 10 }
            .map { "\($0.key) \(ByteCount.text($0.value))" }.joined(separator: ", ")
    }

    private mutating func read(_ path: [String]) {
        let place = ([directory] + path).joined(separator: "/")
        guard let names = try? FileManager.default.contentsOfDirectory(atPath: place) else {
            return noteUnreadable(path, at: place)
        }
        for name in names.sorted() { add(path + [name], at: "\(place)/\(name)") }
    }

    /// Records a path that cannot be read, unless `.dockerignore` excludes it. `docker build` skips such a path too.
    private mutating func noteUnreadable(_ path: [String], at place: String) {
        if !rules.excludesPath(path) { unreadable.append(place) }
    }

    private func isKey(_ status: Inode, at place: String) -> Bool {
        status.kind == .file && keys.contains { $0.count == status.size && $0 == HostFile.read(place) }
    }

    private mutating func add(_ path: [String], at place: String) {
        guard let status = Inode(place) else { return noteUnreadable(path, at: place) }
        let isOut = rules.excludesPath(path)
        if kept.contains(place) || !isOut && isKey(status, at: place) {
            if !isOut { own.append(path.joined(separator: "/")) }
            return
        }
        var entry = ArchiveEntry(
            name: ([ImageScript.Place.context] + path).joined(separator: "/"),
            content: .directory,
            mode: status.permissions,
            modified: status.modified
        )
        if status.kind == .directory {
            if !isOut { entries.append(entry) }
            if !isOut || rules.mayInclude(below: path) { read(path) }
            return
        }
        // Sockets, pipes and devices do not belong in an image.
        guard !isOut, status.kind != .other else { return }
        if status.kind == .link {
            guard let target = try? FileManager.default.destinationOfSymbolicLink(atPath: place) else { return }
            entry.content = .link(to: target)
        } else {
            guard unsafe access(place, R_OK) == 0 else { return noteUnreadable(path, at: place) }
            entry.content = .file(at: place, size: status.size)
        }
        sizes[path[0], default: 0] += entry.size
        entries.append(entry)
    }
}
