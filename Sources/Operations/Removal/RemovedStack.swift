import Escaping
import Estate
import FoundationEssentials
import Systems
import Trust

/// The record from which a removal is finished or undone. It is one of Trivet's own secrets, next to copies of the
/// stack's secrets, so that it is encrypted and reaches other checkouts and the backups.
struct RemovedStack: Sendable, Equatable, Codable {
    struct Volume: Sendable, Equatable, Codable {
        var name: String
        /// The host that stores the volume, or nil with Ceph.
        var host: String?
        /// The time of the newest volume of this name that was already in the trash.
        var earlier = 0
        /// The time in the name of this volume in the trash, once the removal has finished.
        var removed: Int?

        var title: String { "the volume \(name)" + (host.map { " on \($0)" } ?? "") }

        /// Ignores the host if the estate has moved to Ceph meanwhile.
        func isNamed(_ other: String, on place: String?) -> Bool {
            other == name && (host == nil || place == nil || place == host)
        }

        func exists(in all: EstateVolumes) -> Bool { all.volumes.contains { isNamed($0.name, on: $0.host) } }

        /// Finds this volume in the trash, without comparing the clocks of different machines.
        func trashed(in all: EstateVolumes) -> RemovedVolume? {
            let later: [RemovedVolume] = all.removed.filter { isNamed($0.name, on: $0.host) && $0.seconds > earlier }
            return later.filter { removed == nil || $0.seconds == removed }.min { $0.seconds < $1.seconds }
        }
    }

    private static let prefix = SecretStore.ownPrefix + "removed/"

    var stack: String
    /// The Unix time at which the removal began.
    var time: Int
    /// The Unix time at which the first of the data is deleted, or nil until the removal has finished.
    var until: Int?
    /// The estate file before the removal.
    var estateFile = ""
    var entries: [EstateEntry] = []
    var secrets: [String] = []
    var volumes: [Volume] = []
    var databases: [DatabaseTrash.Object] = []
    /// The IDs of the stack's Swarm services, to which the limits of console users refer.
    var serviceIDs: [String] = []
    /// Whether the stack has been brought back. The record then has only the IDs.
    var isUndone = false

    private var key: String { "\(Self.prefix)\(stack)/\(time)" }

    /// The value of `--removed` that selects this removal.
    var timeText: String { Date(timeIntervalSince1970: Double(time)).ISO8601Format() }

    func isExpired(now: Int) -> Bool { (until ?? Int.max) <= now }

    /// Returns the records among the secrets, oldest first.
    static func all(in store: [String: Secret], undone: Bool = false) -> [RemovedStack] {
        let records: [RemovedStack] = store.compactMap { (name: String, value: Secret) -> RemovedStack? in
            guard name.hasBytePrefix(prefix) else { return nil }
            let record = try? JSONDecoder().decode(RemovedStack.self, from: Data(value.reveal().utf8))
            return record?.key == name ? record : nil
        }
        return records.filter { $0.isUndone == undone }.sorted { $0.time < $1.time }
    }

    /// Deletes the records whose time is over, with their secrets.
    static func forgetExpired(in store: inout [String: Secret], now: Int) {
        let records: [RemovedStack] = all(in: store) + all(in: store, undone: true)
        for record in records where record.isExpired(now: now) { record.forget(in: &store) }
    }

    /// Returns the original names of the removed stacks' secrets, among the names of all stored secrets.
    static func savedNames(among names: [String]) -> [String] {
        let keys: [String] = names.filter { $0.hasBytePrefix(prefix) }.map { $0.trimmingBytePrefix(prefix) }
        let saved: [String] = keys.map { $0.splitBytes(at: "/").dropFirst(2).joined(separator: "/") }
        return Set(saved).subtracting([""]).sorted()
    }

    /// Returns this record with the data that a later removal has found, so that one undo brings all of it back.
    /// Returns nil if the later removal has more than data, or a volume of the same name.
    func adding(leftovers later: RemovedStack) -> RemovedStack? {
        let isReplaced: Bool = later.volumes.contains { new in volumes.contains { $0.isNamed(new.name, on: new.host) } }
        let isOnlyData: Bool = later.entries.isEmpty && later.secrets.isEmpty && later.serviceIDs.isEmpty
        guard !isExpired(now: later.time), isOnlyData, !isReplaced else { return nil }
        var all = self
        all.until = nil
        all.volumes += later.volumes
        all.databases += later.databases.filter { !databases.contains($0) }
        return all
    }

    /// Returns the stack's secrets under their own names.
    func savedSecrets(in store: [String: Secret]) -> [String: Secret] {
        secrets.reduce(into: [:]) { $0[$1] = store["\(key)/\($1)"] }
    }

    /// Stores the record, and a copy of each secret that has none yet.
    func save(in store: inout [String: Secret]) {
        for name in secrets where store["\(key)/\(name)"] == nil { store["\(key)/\(name)"] = store[name] }
        store[key] = Secret(StatusCoding.encoder().text(self))
    }

    /// Deletes the secrets that have an identical copy, unless the estate file has come to use them again.
    func deleteSecrets(from store: inout [String: Secret], except used: [String]) {
        for (name, copy) in savedSecrets(in: store) where store[name] == copy && !used.contains(name) {
            store[name] = nil
        }
    }

    /// Replaces the record with one from which the next apply renews the limits of console users.
    func markUndone(in store: inout [String: Secret], until: Int) {
        forget(in: &store)
        guard !serviceIDs.isEmpty else { return }
        var rest = RemovedStack(stack: stack, time: time, until: until)
        rest.serviceIDs = serviceIDs
        rest.isUndone = true
        rest.save(in: &store)
    }

    func forget(in store: inout [String: Secret]) {
        for name in secrets { store["\(key)/\(name)"] = nil }
        store[key] = nil
    }
}
