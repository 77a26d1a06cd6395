import DataStores
import Planning
import Timeouts

/// The lists of items that this host can back up. Each kind is listed on its own, outside of any request, so a slow
/// store delays neither the other stores nor the host's report. See docs/internals/backups.md, "Lists of items".
actor StoreInventories: CancellableService {
    typealias Lister = @Sendable (BackupItem.Kind) async -> StoreInventory?

    struct Reading: Sendable {
        var inventories: [BackupItem.Kind: StoreInventory] = [:]
        /// The kinds whose requested listing has not finished.
        var refreshing: [BackupItem.Kind] = []
        /// The kinds whose listings have all failed.
        var unlisted: [BackupItem.Kind] = []
    }

    private struct Entry {
        var inventory: StoreInventory?
        /// The end of the last listing, even if it failed.
        var listedAt: TaskClock.Instant?
        /// The time of the latest request, until a listing that began after it has finished.
        var requestedAt: TaskClock.Instant?
        var isQueued = false
    }

    static let lifetime = Duration.seconds(300)
    /// The time after a request for which readers wait for the new list. Peers give a report two seconds in all.
    private static let patience = Duration.milliseconds(500)

    private let host: String
    private let kinds: [BackupItem.Kind]
    private let lister: Lister
    private let signals: [BackupItem.Kind: WakeSignal]
    private var entries: [BackupItem.Kind: Entry] = [:]
    private var hasStopped = false

    /// - Parameter lister: returns the items of a kind, or nil if they cannot be listed right now.
    init(host: String, kinds: [BackupItem.Kind], lister: @escaping Lister) {
        var signals: [BackupItem.Kind: WakeSignal] = [:]
        for kind in kinds { signals[kind] = WakeSignal() }
        self.host = host
        self.kinds = kinds
        self.lister = lister
        self.signals = signals
    }

    func work() async {
        await withDiscardingTaskGroup { group in
            for (kind, signal) in signals { group.addTask { await self.serve(kind, signal) } }
        }
        hasStopped = true
    }

    /// Requests new lists. All requests that arrive during a listing share the one that follows it.
    func refresh(_ wanted: Set<BackupItem.Kind>) {
        for kind in kinds where wanted.contains(kind) {
            entries[kind, default: Entry()].isQueued = true
            entries[kind]?.requestedAt = TaskClock.now
            signals[kind]?.raise()
        }
    }

    /// Returns the latest lists. It waits until each kind has been listed once, and briefly for later listings.
    func read() async -> Reading {
        refresh(Set(kinds.filter { isExpired($0) }))
        while isWorthWaiting {
            guard (try? await TaskClock.sleep(for: .milliseconds(20))) != nil else { break }
        }
        var reading = Reading()
        for kind in kinds {
            reading.inventories[kind] = entries[kind]?.inventory
            if entries[kind]?.requestedAt != nil { reading.refreshing.append(kind) }
            if entries[kind]?.listedAt != nil, entries[kind]?.inventory == nil { reading.unlisted.append(kind) }
        }
        return reading
    }

    private func isExpired(_ kind: BackupItem.Kind) -> Bool {
        guard entries[kind]?.requestedAt == nil else { return false }
        guard let listedAt = entries[kind]?.listedAt else { return true }
        return listedAt.duration(to: TaskClock.now) >= Self.lifetime
    }

    private var isWorthWaiting: Bool {
        guard !hasStopped else { return false }
        return entries.values.contains { (entry: Entry) -> Bool in
            guard let requestedAt = entry.requestedAt else { return false }
            return entry.listedAt == nil || requestedAt.duration(to: TaskClock.now) < Self.patience
        }
    }

    private func serve(_ kind: BackupItem.Kind, _ signal: WakeSignal) async {
        while true {
            await signal.raised()
            guard !Task.isCancelled else { return }
            guard entries[kind]?.isQueued == true else { continue }
            entries[kind]?.isQueued = false
            let found: StoreInventory? = await lister(kind)
            record(found, of: kind)
        }
    }

    private func record(_ found: StoreInventory?, of kind: BackupItem.Kind) {
        var entry: Entry = entries[kind] ?? Entry()
        // If listing fails, keep the previous inventory, because the data still exists and needs backups.
        if let found {
            entry.inventory = found
        } else if kind.isHostData, entry.inventory?.items.isEmpty != false {
            let fault = "\(host) could not list its \(kind.noun)s, so they are not backed up"
            entry.inventory = StoreInventory(unsaved: fault)
        }
        entry.listedAt = TaskClock.now
        if !entry.isQueued { entry.requestedAt = nil }
        entries[kind] = entry
    }
}
