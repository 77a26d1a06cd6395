import Escaping
import Planning

/// Undoes the edits that deployments have made in a volume. A file that the application has changed since stays.
extension VolumeEditor {
    /// Returns a volume to an earlier revision, or describes why that is impossible.
    func revert(_ volume: String, to revision: String?, isTrial: Bool) throws -> String? {
        guard Paths.components(of: volume) == [volume], Paths.staysInside(volume),
            let top = try OpenDirectory.at(place(of: volume))
        else { return nil }
        let mark = try CopyRecords.Mark.read(from: top)
        guard mark.revision != revision || mark.pending != nil else { return nil }
        let earlier = earlierFiles(of: volume)
        let missing = "the earlier files of the volume \(volume) are no longer kept"
        guard let wanted = try records(of: volume).load(earlier.record(of: revision)),
            var record = try record(of: volume)
        else { return missing }
        let edits: [FileEdit] = try Self.edits(from: &record, to: wanted, in: top)
        guard edits.allSatisfy({ !$0.needsContent || $0.new.map(earlier.has) == true }) else { return missing }
        guard !isTrial else { return nil }
        let kept = try earlier.open()
        try edit(volume, edits, record: record, revision: revision) { edit in (kept, edit.new?.content ?? "") }
        return nil
    }

    /// Returns the edits, with each directory before its entries, and changes the record to what they leave.
    private static func edits(from record: inout FileListing, to wanted: FileListing, in top: OpenDirectory) throws
        -> [FileEdit]
    {
        var edits: [String: FileEdit] = [:]
        var removed: [String: Int] = [:]
        // The entries of a directory come first, because it can be removed only once it is empty.
        for path in Set(record.keys).union(wanted.keys).sorted().reversed() {
            let (old, new) = (record[path], wanted[path])
            guard old?.isWithheld != true, new?.isWithheld != true, !isSame(old, new, as: ListedFile.matches) else {
                continue
            }
            let there: ListedFile? = try find(path, in: top, sizes: [old?.size ?? -1, new?.size ?? -1])
            if !isSame(there, new, as: ListedFile.matches) {
                let isEmptied =
                    there?.kind != .directory || new?.kind == .directory || there?.size == removed[path] ?? 0
                guard isSame(there, old, as: ListedFile.hasContent), isEmptied else { continue }
                edits[path] = FileEdit(path, from: there, to: new)
                if new == nil { removed[Paths.directory(of: path), default: 0] += 1 }
            }
            record[path] = new
        }
        for (path, edit) in edits.sorted(by: { $0.key < $1.key }) where edit.old == nil {
            let parent = Paths.directory(of: path)
            guard edits[parent]?.new?.kind != .directory, try top.below(parent) == nil else { continue }
            edits[path] = nil
            record[path] = nil
        }
        return edits.values.sorted { $0.path < $1.path }
    }

    private static func isSame(_ one: ListedFile?, _ other: ListedFile?, as test: (ListedFile) -> (ListedFile) -> Bool)
        -> Bool
    {
        guard let one, let other else { return one == nil && other == nil }
        return test(one)(other)
    }
}
