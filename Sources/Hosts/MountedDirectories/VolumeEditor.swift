import Escaping
import FoundationEssentials
import Glibc
import Planning

/// Serves a ``VolumeFilesRequest`` on a host. See docs/internals/files.md, "Mounted directories".
package struct VolumeEditor: Sendable {
    private let root: String

    /// - Parameter root: the storage root, which contains `volumes`.
    package init(root: String) { self.root = root }

    /// Takes a request as JSON, and returns the response as JSON.
    package func respond(to request: [UInt8]) throws -> [UInt8] {
        switch try JSONDecoder().decode(VolumeFilesRequest.self, from: Data(request)) {
        case .states(let volumes): return try Self.json(states(of: volumes))
        case .record(let volume): return try Self.json(record(of: volume))
        case .inspect(let volume, let sizes):
            let top = try open(place(of: volume))
            var found: FileListing = [:]
            for (path, wanted) in sizes { found[path] = try Self.find(path, in: top, sizes: wanted) }
            return try Self.json(found)
        case .list(let volume):
            var found: FileListing = [:]
            try Self.list(open(place(of: volume)), prefix: "", into: &found)
            return try Self.json(found)
        case .unmatched(let volume, let path, let inner, let local):
            var found: [String] = []
            guard let hidden = try open(place(of: volume)).below(path) else { return try Self.json(found) }
            let copied: FileListing = try record(of: volume) ?? [:]
            let twin: OpenDirectory? = try OpenDirectory.at(place(of: inner))
            try Self.findUnmatched(in: hidden, at: path, inner: twin, known: [local, copied], into: &found)
            return try Self.json(found)
        case .makeMountPoints(let volume, let places):
            try Self.makeMountPoints(places, in: open(place(of: volume)))
            return []
        case .prepare(let volume, let files, let revision):
            let id = try records(of: volume).save(files)
            let mark = CopyRecords.Mark(record: id, listing: ListedFile.digest(of: files), revision: revision)
            try mark.write(to: open(staging(of: volume)))
            return []
        case .edit(let volume, let edits, let files, let revision):
            defer { try? FileManager.default.removeItem(atPath: staging(of: volume)) }
            let sent = try open(staging(of: volume))
            try edit(volume, edits, record: files, revision: revision) { edit in
                (try Self.parent(of: edit, in: sent), Paths.name(of: edit.path))
            }
            return []
        case .revert(let revisions, let isTrial):
            let problems: [String] = try revisions.sorted { $0.key < $1.key }.compactMap { volume, revision in
                try revert(volume, to: revision.isEmpty ? nil : revision, isTrial: isTrial)
            }
            return try Self.json(problems)
        }
    }

    /// Records that Trivet has copied nothing into a new volume, so that all files of its directory count as edits.
    func recordEmpty(_ volume: String) throws {
        let top = try open(place(of: volume))
        guard try CopyRecords.Mark.read(from: top).record == nil else { return }
        let id = try records(of: volume).save([:])
        try CopyRecords.Mark(record: id, listing: ListedFile.digest(of: [:])).write(to: top)
    }

    /// Lists at most 10,000 entries. A Git repository counts as one.
    private static func list(_ directory: OpenDirectory, prefix: String, into found: inout FileListing) throws {
        for name in try directory.names().sorted() where found.count < 10_000 {
            guard let file = try directory.entry(name)?.file else { continue }
            if file.kind != .directory || name == ".git" {
                found[prefix + name] = file
            } else if let inner = try directory.below(name) {
                try list(inner, prefix: "\(prefix)\(name)/", into: &found)
            }
        }
    }

    private static func json(_ value: some Encodable) throws -> [UInt8] { Array(try JSONEncoder().encode(value)) }

    func place(of volume: String) -> String { "\(root)/volumes/\(volume)" }
    private func staging(of volume: String) -> String { "\(root)/.making/seed-\(volume)" }
    func earlierFiles(of volume: String) -> EarlierFiles {
        EarlierFiles(directory: "\(root)/.copied/.earlier", volume: volume)
    }
    func records(of volume: String) -> CopyRecords { CopyRecords(directory: "\(root)/.copied", volume: volume) }

    private func open(_ path: String) throws -> OpenDirectory {
        guard let directory = try OpenDirectory.at(path) else { throw Failure(.failed, "\(path) has disappeared") }
        return directory
    }

    private func states(of volumes: [String]) throws -> [String: VolumeCopyState] {
        var states: [String: VolumeCopyState] = [:]
        for volume in volumes {
            guard let top = try OpenDirectory.at(place(of: volume)) else { continue }
            let mark = try CopyRecords.Mark.read(from: top)
            states[volume] = VolumeCopyState(
                listing: mark.pending == nil ? mark.listing : nil,
                hasRecord: records(of: volume).path(of: mark.record) != nil,
                revision: mark.revision,
                inode: try top.entry(".")?.inode ?? 0
            )
        }
        return states
    }

    /// Returns the volume's record, with the edits that an interrupted copy has already made.
    func record(of volume: String) throws -> FileListing? {
        let top = try open(place(of: volume))
        let mark = try CopyRecords.Mark.read(from: top)
        guard var record = try records(of: volume).load(mark.record) else { return nil }
        guard let pending = try records(of: volume).load(mark.pending) else { return record }
        for path in Set(record.keys).union(pending.keys) where record[path] != pending[path] {
            let wanted: ListedFile? = pending[path]
            guard let found = try Self.find(path, in: top, sizes: [wanted?.size ?? -1]) else {
                record[path] = nil
                continue
            }
            guard var done = wanted, done.hasContent(of: found) else { continue }
            if record[path]?.hasMode(of: done) == false { done.mode = found.mode }
            record[path] = done
        }
        return record
    }

    static func find(_ path: String, in top: OpenDirectory, sizes: [Int]) throws -> ListedFile? {
        let name = Paths.name(of: path)
        guard let parent = try top.below(Paths.directory(of: path)), var file = try parent.entry(name)?.file else {
            return nil
        }
        if file.kind == .directory, !sizes.isEmpty { file.size = try parent.below(name)?.names().count ?? 0 }
        return file.kind == .file && sizes.contains(file.size) ? try parent.reading(file, named: name) : file
    }

    /// Finds the content of an edit's new file: a directory, and the file's name in it.
    typealias Source = (FileEdit) throws -> (directory: OpenDirectory, name: String)

    /// - Parameter edits: the edits, with each directory before its entries.
    func edit(_ volume: String, _ edits: [FileEdit], record files: FileListing, revision: String?, from source: Source)
        throws
    {
        let top = try open(place(of: volume))
        for edit in edits {
            try Self.require(edit.old, at: edit, in: top)
            guard edit.needsContent, let new = edit.new else { continue }
            let (directory, name) = try source(edit)
            guard try Self.find(name, in: directory, sizes: [new.size])?.hasContent(of: new) == true else {
                throw Self.changed(edit)
            }
        }
        try keepFiles(replacedBy: edits, for: files, in: volume)
        let store = records(of: volume)
        // Mark the volume first. After an interruption, its services then restart, and its files can be told apart.
        var mark = CopyRecords.Mark(revision: revision)
        if let earlier = try record(of: volume) { mark.record = try store.save(earlier) }
        let id = try store.save(files)
        mark.pending = id
        try mark.write(to: top)
        for edit in edits.reversed() {
            guard let old = edit.old, old.kind != edit.new?.kind else { continue }
            try Self.require(old, at: edit, in: top)
            try Self.parent(of: edit, in: top).remove(Paths.name(of: edit.path), isDirectory: old.kind == .directory)
        }
        for edit in edits { try Self.put(edit, in: top, from: source) }
        try CopyRecords.Mark(record: id, listing: ListedFile.digest(of: files), revision: revision).write(to: top)
        try store.removeOldest()
        try earlierFiles(of: volume).removeOldest(amongVolumesIn: "\(root)/volumes")
    }

    /// Keeps what a rollback to the volume's present revision needs.
    private func keepFiles(replacedBy edits: [FileEdit], for next: FileListing, in volume: String) throws {
        let top = try open(place(of: volume))
        let earlier = earlierFiles(of: volume)
        let mark = try CopyRecords.Mark.read(from: top)
        if mark.pending == nil {
            // A volume without a record has the new files at all other paths.
            var files: FileListing = try record(of: volume) ?? next
            for edit in edits where files[edit.path] == next[edit.path] { files[edit.path] = edit.old }
            try earlier.remember(records(of: volume).save(files), as: mark.revision)
        }
        let kept = try earlier.open()
        for edit in edits where !edit.changesOnlyMode {
            guard var old = edit.old, old.kind == .file else { continue }
            (old.user, old.group, old.mode) = (Int(geteuid()), Int(getegid()), 0o600)
            try kept.put(old, named: old.content, from: (Self.parent(of: edit, in: top), Paths.name(of: edit.path)))
        }
    }

    private static func put(_ edit: FileEdit, in top: OpenDirectory, from source: Source) throws {
        guard var new = edit.new else { return }
        let name = Paths.name(of: edit.path)
        let replaced: ListedFile? = edit.old?.kind == new.kind ? edit.old : nil
        try require(replaced, at: edit, in: top)
        let directory = try parent(of: edit, in: top)
        if edit.changesOnlyMode { return try directory.setMode(new.mode, of: name) }
        // Images often give their files to the application's user at the start, and an edit must not undo that.
        let above: ListedFile? = try directory.entry(".")?.file
        if let model = replaced ?? (above?.user == 0 ? nil : above) {
            new.user = model.user
            new.group = model.group
        }
        let ids: [String] = edit.owner?.splitBytes(at: ":", keepingEmpty: true) ?? []
        new.user = ids.first.flatMap { Int($0) } ?? new.user
        new.group = ids.dropFirst().first.flatMap { Int($0) } ?? new.group
        try directory.put(new, named: name, from: edit.needsContent ? try source(edit) : nil)
    }

    private static func parent(of edit: FileEdit, in top: OpenDirectory) throws -> OpenDirectory {
        guard let directory = try top.below(Paths.directory(of: edit.path)) else { throw changed(edit) }
        return directory
    }

    /// Throws unless the edit's path still has the entry that was compared.
    private static func require(_ expected: ListedFile?, at edit: FileEdit, in top: OpenDirectory) throws {
        guard let expected, expected.kind != .directory, !edit.changesOnlyMode else {
            guard try find(edit.path, in: top, sizes: [])?.kind == expected?.kind else { throw changed(edit) }
            return
        }
        guard try find(edit.path, in: top, sizes: [expected.size])?.hasContent(of: expected) == true else {
            throw changed(edit)
        }
    }

    private static func changed(_ edit: FileEdit) -> Failure {
        Failure(.refused, "\(ListedPath.text(of: edit.path).visible) has changed since it was compared")
    }
}
