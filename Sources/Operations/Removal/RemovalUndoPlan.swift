import Estate
import Planning
import Systems

/// Decides what comes back from the trash. It never replaces something that has taken a name since the removal.
struct RemovalUndoPlan: Sendable {
    private(set) var volumes: [RemovedVolume] = []
    private(set) var databases: [DatabaseTrash.Object] = []
    /// The data that is neither in place nor in the trash.
    private(set) var lost: [String] = []
    private(set) var conflicts: [Failure] = []

    /// - Parameters:
    ///   - text: the present estate file.
    ///   - store: the present secrets, with the record's copies.
    init(_ record: RemovedStack, text: String, store: [String: Secret], traces: StackTraces) {
        for entry in record.entries {
            guard let value = entry.value(in: text), value != entry.value(in: record.estateFile) else { continue }
            refuse("`\(entry.key)` in the estate file", next: "rename or remove the new one")
        }
        let saved: [String: Secret] = record.savedSecrets(in: store)
        for name in saved.keys.sorted() where store[name] != nil && store[name] != saved[name] {
            refuse("the secret \(name)", next: "give the new one another name")
        }
        for volume in record.volumes {
            let exists: Bool = volume.exists(in: traces.volumes)
            guard let trashed = volume.trashed(in: traces.volumes) else {
                if !exists { lost.append(volume.title) }
                continue
            }
            if exists { refuse(volume.title, next: "run `trivet volume remove \(volume.name)`") }
            volumes.append(trashed)
        }
        for object in record.databases {
            guard let entry = traces.entry(of: object) else {
                if !object.isUser { lost.append(object.description) }
                continue
            }
            guard let mark = entry.mark else { continue }
            if mark.stack == record.stack, mark.removal == record.time {
                databases.append(object)
            } else if entry.isInTrash {
                refuse(object.description, next: "delete the new one with `trivet db drop`")
            }
        }
    }

    private mutating func refuse(_ thing: String, next: String) {
        let what = "\(thing) has been replaced since the removal, so nothing was brought back"
        conflicts.append(Failure(.refused, what, next: "\(next), then run the same command again"))
    }

    /// Returns a record for a stack whose files are back without one, such as after `git revert`.
    static func record(of stack: String, volumes declared: [String], traces: StackTraces) -> RemovedStack {
        let marked: [DatabaseTrash.Entry] = traces.databases.filter { $0.mark?.stack == stack }
        var record = RemovedStack(stack: stack, time: marked.compactMap { $0.mark?.removal }.max() ?? 0)
        let time: Int = record.time
        record.databases = marked.filter { $0.mark?.removal == time }.map(\.object)
        for trashed in traces.volumes.removed.sorted(by: { $0.seconds > $1.seconds }) {
            let isOfImage: Bool = traces.isName(ImageVolume.owner(of: trashed.name) ?? "", of: stack)
            let volume = RemovedStack.Volume(name: trashed.name, host: trashed.host, removed: trashed.seconds)
            let isKnown: Bool = record.volumes.contains { $0.isNamed(trashed.name, on: trashed.host) }
            guard isOfImage || declared.contains(trashed.name), !isKnown, !volume.exists(in: traces.volumes) else {
                continue
            }
            record.volumes.append(volume)
        }
        return record
    }
}
