import Estate
import FoundationEssentials
import Glibc
import Planning
import Systems

/// What Docker's builder gets of a directory.
struct BuildContext: Sendable {
    /// Below ``ImageScript/Place/context``.
    private(set) var entries: [ArchiveEntry] = []
    /// By the names in the directory itself, in bytes.
    private(set) var sizes: [String: Int] = [:]
    /// Files of the estate itself that were found.
    private(set) var own: [String] = []
    private var unreadable: [String] = []
    private let directory: String
    private let rules: IgnoreRules
    private let kept: Set<String>

    /// - Parameters:
    ///   - directory: an absolute path without links.
    ///   - kept: files that are never sent, by such paths.
    /// - Throws: ``Failure`` with all that cannot be read.
    init(_ directory: String, leavingOut rules: IgnoreRules, neverSending kept: Set<String>) throws {
        self.directory = directory
        self.rules = rules
        self.kept = kept
        read([])
        guard unreadable.isEmpty else {
            throw Failure(
                .invalid,
                "files of the directory cannot be read",
                words: (unreadable.prefix(8) + (unreadable.count > 8 ? ["and \(unreadable.count - 8) more"] : []))
                    .joined(separator: "\n"),
                next: "make them yours to read, or name them in `.dockerignore`"
            )
        }
    }

    var size: Int { sizes.values.reduce(0, +) }

    /// The three largest, for people who wonder.
    var largest: String {
        sizes.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(3).filter { $0.value > size / 10 }
            .map { "\($0.key) \(ByteCount.text($0.value))" }.joined(separator: ", ")
    }

    private mutating func read(_ path: [String]) {
        let place = ([directory] + path).joined(separator: "/")
        guard let names = try? FileManager.default.contentsOfDirectory(atPath: place) else {
            return unreadable.append(place)
        }
        for name in names.sorted() { add(path + [name], at: "\(place)/\(name)") }
    }

    private mutating func add(_ path: [String], at place: String) {
        var facts = stat()
        guard unsafe lstat(place, &facts) == 0 else { return unreadable.append(place) }
        let kind = facts.st_mode & S_IFMT
        let isOut = rules.leaveOut(path)
        if kept.contains(place) {
            if !isOut { own.append(path.joined(separator: "/")) }
            return
        }
        var entry = ArchiveEntry(
            name: ([ImageScript.Place.context] + path).joined(separator: "/"),
            content: .directory,
            mode: Int(facts.st_mode & 0o7777),
            modified: facts.st_mtim.tv_sec
        )
        if kind == S_IFDIR {
            if !isOut { entries.append(entry) }
            if !isOut || rules.hasExceptions { read(path) }
            return
        }
        // Sockets, pipes and devices are no part of an image.
        guard !isOut, kind == S_IFREG || kind == S_IFLNK else { return }
        if kind == S_IFLNK {
            guard let target = try? FileManager.default.destinationOfSymbolicLink(atPath: place) else { return }
            entry.content = .link(to: target)
        } else {
            guard unsafe access(place, R_OK) == 0 else { return unreadable.append(place) }
            entry.content = .file(at: place, size: facts.st_size)
        }
        sizes[path[0], default: 0] += entry.size
        entries.append(entry)
    }
}
