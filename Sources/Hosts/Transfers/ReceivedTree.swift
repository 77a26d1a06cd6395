import Escaping
import Planning

/// Performs a ``ReceivedFiles`` job. The first pass checks the new files, sets their owners and modes, and writes them
/// to the disk. Only the second pass changes the destination.
final class ReceivedTree {
    /// A name in a directory.
    private struct Place: Sendable {
        let directory: OpenDirectory
        let name: String

        func file() throws -> ListedFile? { try directory.entry(name)?.file }

        func open() throws -> OpenDirectory {
            guard let inner = try directory.below(name) else { throw ReceivedTree.disappeared(name) }
            return inner
        }
    }

    private let request: ReceivedFiles
    private let job: HostJobContext<ReceivedFiles.Event>
    /// Each `fsync` on CephFS mostly waits for other hosts, so many of them run at once.
    private let workers = WorkerThreads(count: 16)
    private let chosenUser: Int?
    private let chosenGroup: Int?
    private var total = ReceivedFiles.Reply()
    private var moved = 0
    private var lastReport = ContinuousClock.now

    init(_ request: ReceivedFiles, job: HostJobContext<ReceivedFiles.Event>) {
        self.request = request
        self.job = job
        let ids: [String] = request.owner?.splitBytes(at: ":") ?? []
        chosenUser = ids.first.flatMap { Int($0) }
        chosenGroup = ids.dropFirst().first.flatMap { Int($0) }
    }

    func finish() throws -> ReceivedFiles.Reply {
        guard let parent = try OpenDirectory.at(Paths.directory(of: request.scratch)),
            let above = try parent.entry(".")?.file,
            let scratch = try parent.below(Paths.name(of: request.scratch))
        else { throw Self.disappeared(request.scratch) }
        let item = Place(directory: scratch, name: "item")
        let target = Place(directory: parent, name: ListedPath.escape(Array(request.target.utf8)))
        defer { try? workers.finish() }
        try prepare(item, replacing: request.replaces ? target : nil, below: above, path: [])
        try workers.finish()
        // The caller's lock on the estate has ended with its connection.
        guard job.report(.prepared(files: total.files)) else {
            throw Failure(.interrupted, "the copy was interrupted before it changed anything")
        }
        if request.replaces { try move(item, to: target) }
        return total
    }

    /// - Parameters:
    ///   - above: the nearest directory of the destination that exists already.
    ///   - path: the names that lead from `item` to the entry.
    private func prepare(_ new: Place, replacing old: Place?, below above: ListedFile, path: [String]) throws {
        guard let file = try new.file() else { throw Self.disappeared(new.name) }
        if let message = refusal(of: file, at: path) {
            try new.directory.remove(new.name, isDirectory: false)
            job.report(.leftOut(message: message))
            return
        }
        let present: ListedFile? = try old?.file()
        if let present, (present.kind == .directory) != (file.kind == .directory) {
            let name: String = path.isEmpty ? request.target : Self.text(of: path)
            throw Failure(.refused, "\(name) is a directory at only one end, so nothing was replaced")
        }
        try settle(file, at: new, replacing: present?.kind == .file ? present : nil, below: above)
        guard file.kind == .directory else { return }
        let inner: OpenDirectory = try new.open()
        let existing: OpenDirectory? = try present == nil ? nil : old?.open()
        for name in try inner.names() {
            let counterpart: Place? = existing.map { Place(directory: $0, name: name) }
            let entry = Place(directory: inner, name: name)
            try prepare(entry, replacing: counterpart, below: present ?? above, path: path + [name])
        }
    }

    /// Gives an entry its final owner and mode, and writes a file to the disk unless it is a download that replaces
    /// nothing.
    private func settle(_ file: ListedFile, at place: Place, replacing old: ListedFile?, below above: ListedFile) throws
    {
        let user: Int = chosenUser ?? (old ?? above).user
        let group: Int = chosenGroup ?? (old ?? above).group
        let changesOwner: Bool = request.isUpload && (user != file.user || group != file.group)
        let flushes: Bool = file.kind == .file && (request.isUpload || request.replaces)
        let mode: Int? = old?.mode == file.mode ? nil : old?.mode
        if changesOwner || flushes {
            try workers.add {
                if changesOwner { try place.directory.setOwner(of: place.name, user: user, group: group) }
                if flushes { try place.directory.flush(place.name, mode: mode) }
            }
        }
        guard file.kind == .file else { return }
        total.files += 1
        total.bytes &+= file.size
        reportSometimes(.prepared(files: total.files))
    }

    /// Descends into the directories that both trees have, and renames all other new entries.
    private func move(_ new: Place, to old: Place) throws {
        let kind: ListedFile.Kind? = try new.file()?.kind
        if kind == .directory, let existing = try old.directory.below(old.name) {
            let inner: OpenDirectory = try new.open()
            for name in try inner.names() {
                try move(Place(directory: inner, name: name), to: Place(directory: existing, name: name))
            }
            return
        }
        try new.directory.move(new.name, to: old.directory, named: old.name)
        if kind == .file { old.directory.handOver(old.name) }
        moved += 1
        reportSometimes(.moved(entries: moved))
    }

    private func refusal(of file: ListedFile, at path: [String]) -> String? {
        if file.kind == .other { return "left out the special file \(Self.text(of: path))" }
        guard file.kind == .link, !request.isUpload, !Self.staysInside(file.content, depth: path.count - 1) else {
            return nil
        }
        return "left out the link \(Self.text(of: path)), which could lead out of the copy"
    }

    /// Whether a link that is `depth` directories below the top of the copy leads to a place in it. The target may have
    /// `..` only at its start, because a `..` that follows another link can lead anywhere.
    static func staysInside(_ target: String, depth: Int) -> Bool {
        let names: [String] = Paths.components(of: target)
        let ascents: Int = names.prefix(while: { $0 == ".." }).count
        return !Paths.isAbsolute(target) && ascents <= depth && !names.dropFirst(ascents).contains("..")
    }

    private func reportSometimes(_ event: ReceivedFiles.Event) {
        let now = ContinuousClock.now
        guard now - lastReport >= Duration.milliseconds(200) else { return }
        lastReport = now
        job.report(event)
    }

    private static func text(of path: [String]) -> String { ListedPath.text(of: path.joined(separator: "/")) }

    private static func disappeared(_ name: String) -> Failure {
        Failure(.refused, "\(ListedPath.text(of: name)) was removed or replaced during the copy")
    }
}
