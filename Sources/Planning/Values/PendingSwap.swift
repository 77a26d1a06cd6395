package import EngineTypes
import Escaping
import Estate

/// An unfinished swap of data, for which services have been stopped.
package struct PendingSwap: Sendable, Hashable {
    package enum MoveDirection: String, Sendable, Codable { case toEstate, back }

    package enum Operation: Sendable, Hashable {
        /// The replacement of a volume by another.
        case replacement
        /// The rollback of a stack or of an update with its data.
        case rollback
        case dumpRestore
        /// The restore of a whole stack, or its undo. The stamp is a part of the names of the replaced data.
        case stackRestore(stamp: String)
        /// The move of a database between a stack's container and the estate's server.
        case move(MoveDirection)
        /// The move of all volumes from local directories to Ceph.
        case growth
    }

    /// The JSON in a service's label. Agents of earlier versions read it, so it knows only two kinds.
    private struct Stored: Sendable, Hashable, Codable {
        enum Kind: String, Sendable, Codable { case replacement, rollback }

        var kind: Kind
        var name: String?
        var other: String?
        var host: String?
        var volumes: [String] = []
        var databases: [String] = []
        var otherItems: [String]?
        var stacks: [String] = []
        var restoreCommand: String?
        var stamp: String?
        var move: MoveDirection?
        var release: Int?
        var isGrowth: Bool?
    }

    package let operation: Operation
    /// The `trivet` command that finishes the swap.
    package let command: String
    private let stored: Stored

    /// Decodes the operation. No other code may infer it from the keys that are present.
    private init(decoding stored: Stored) {
        self.stored = stored
        if stored.kind == .replacement {
            let option: String = stored.host.map { " --host \($0)" } ?? ""
            operation = .replacement
            command = "trivet volume replace \(stored.name ?? "VOLUME") \(stored.other ?? "OTHER")\(option)"
            return
        }
        let name: String = stored.name ?? "SERVICE"
        let rollback: String = stored.release.map { "rollback \(name) --to \($0)" } ?? "update rollback \(name)"
        command = stored.restoreCommand ?? "trivet \(rollback) --with-data"
        if stored.isGrowth == true {
            operation = .growth
        } else if let direction = stored.move {
            operation = .move(direction)
        } else if let stamp = stored.stamp {
            operation = .stackRestore(stamp: stamp)
        } else {
            operation = stored.restoreCommand == nil ? .rollback : .dumpRestore
        }
    }

    package static func replacement(of volume: String, by other: String?, on host: String? = nil) -> PendingSwap {
        PendingSwap(decoding: Stored(kind: .replacement, name: volume, other: other, host: host, volumes: [volume]))
    }

    /// - Parameters:
    ///   - name: the stack, or the service of an update.
    ///   - release: the release to which the stack returns, or nil for an update.
    package static func rollback(of name: String?, to release: Int? = nil, items: [BackupItem], stacks: [String])
        -> PendingSwap
    {
        var stored = record(of: name, items: items, stacks: stacks)
        stored.release = release
        return PendingSwap(decoding: stored)
    }

    package static func dumpRestore(of service: String, in stack: String, command: String) -> PendingSwap {
        PendingSwap(
            decoding: Stored(kind: .rollback, name: "dump/\(service)", stacks: [stack], restoreCommand: command)
        )
    }

    /// The replacement of a database's tables in several statements. It is stored like the restore of a dump.
    package static func tableSwap(of database: BackupItem, stacks: [String], command: String) -> PendingSwap {
        var stored = record(of: database.rawValue, items: [database], stacks: stacks)
        stored.restoreCommand = command
        return PendingSwap(decoding: stored)
    }

    /// - Parameter stacks: the restored stack, followed by the other stacks that write to its data.
    package static func stackRestore(
        of name: String,
        items: [BackupItem],
        stacks: [String],
        stamp: String,
        command: String
    ) -> PendingSwap {
        var stored = record(of: name, items: items, stacks: stacks)
        stored.stamp = stamp
        stored.restoreCommand = command
        return PendingSwap(decoding: stored)
    }

    package static func move(_ direction: MoveDirection, of service: String, in stack: String, command: String)
        -> PendingSwap
    {
        let name = "the data of \(service)"
        let stored = Stored(kind: .rollback, name: name, stacks: [stack], restoreCommand: command, move: direction)
        return PendingSwap(decoding: stored)
    }

    package static func growth(of volumes: [String], stacks: [String]) -> PendingSwap {
        var stored = record(of: "the volumes to Ceph", items: volumes.map { BackupItem(.volume, $0) }, stacks: stacks)
        stored.restoreCommand = "trivet apply"
        stored.isGrowth = true
        return PendingSwap(decoding: stored)
    }

    private static func record(of name: String?, items: [BackupItem], stacks: [String]) -> Stored {
        let lists = StoredItems(items)
        return Stored(
            kind: .rollback,
            name: name,
            volumes: lists.volumes,
            databases: lists.databases,
            otherItems: lists.others,
            stacks: stacks
        )
    }
}

extension PendingSwap: Codable {
    package init(from decoder: any Decoder) throws { self.init(decoding: try Stored(from: decoder)) }

    package func encode(to encoder: any Encoder) throws { try stored.encode(to: encoder) }
}

extension PendingSwap {
    /// The volume, service, dump or stack that is swapped. Earlier versions did not record the service of a rollback.
    package var name: String? { stored.name }
    package var volumes: [String] { stored.volumes }
    /// The release to which a stack is being rolled back.
    package var release: Int? { stored.release }
    /// The stacks that must not run at all during the swap.
    package var stacks: [String] { stored.stacks }
    /// The replacement volume. Earlier versions did not record it.
    package var other: String? { stored.other }
    /// The host that stores the replaced volume, in an estate without shared storage.
    package var host: String? { stored.host }

    /// The data that is being swapped.
    package var items: [BackupItem] {
        StoredItems(volumes: volumes, databases: stored.databases, others: stored.otherItems).items
    }

    package var isReplacement: Bool { operation == .replacement }

    package var stamp: String? {
        if case .stackRestore(let stamp) = operation { stamp } else { nil }
    }

    package var isMove: Bool {
        if case .move = operation { true } else { false }
    }

    package var title: String {
        let noun: String =
            switch operation {
            case .replacement: "replacement"
            case .rollback: "rollback"
            case .dumpRestore, .stackRestore: "restore"
            case .move, .growth: "move"
            }
        return "the \(noun) of \(name ?? "an update")"
    }

    /// The reason why the services must not start before the swap has finished.
    package var risk: String {
        switch operation {
        case .replacement: "its volume may be missing"
        case .rollback, .stackRestore: "its databases and volumes may be from different times"
        case .dumpRestore: "its data may be incomplete"
        case .move: "its database may not have arrived"
        case .growth: "some hosts may not have the volumes"
        }
    }

    /// Whether the affected volumes are guessed from a service's mounts, because the earlier version of Trivet that
    /// began the swap did not record them.
    package var isGuessed: Bool { isReplacement ? other == nil : name == nil }

    /// Whether completing this swap also completes an earlier, interrupted one.
    package func finishes(_ earlier: PendingSwap) -> Bool {
        guard isReplacement == earlier.isReplacement else { return false }
        guard earlier.name != nil else {
            return earlier.stacks.allSatisfy(stacks.contains) || sharesData(with: earlier)
        }
        return earlier.name == name && (earlier.host == nil || earlier.host == host)
    }

    /// Whether another unfinished swap must finish first, because it may have renamed data that this one needs. The
    /// replacement of a volume never waits, because it is the way to put a missing volume back.
    package func mustWait(for other: PendingSwap) -> Bool {
        guard !finishes(other) else { return false }
        switch operation {
        case .replacement: return false
        case .growth: return true
        case .rollback, .dumpRestore, .move: return sharesData(with: other)
        case .stackRestore: return sharesData(with: other) || other.stacks.contains { $0 == stacks.first }
        }
    }

    private func sharesData(with other: PendingSwap) -> Bool { items.contains(where: other.items.contains) }

    /// Whether a service or job can access the data that is being replaced or rolled back.
    package func affects(_ service: Docker.Service) -> Bool {
        stacks.contains(service.spec.labels?[Labels.stack] ?? "")
            || service.mounts.contains { volumes.contains($0.source ?? "") } || mountsHostData(service)
            || service.trivetVolumes.contains(where: volumes.contains)
    }

    package func mountsHostData(_ service: Docker.Service) -> Bool {
        let sources: [String] = service.mounts.compactMap(\.source) + service.hostPlaces
        let written: [BackupItem] = service.hostPlaces.map { BackupItem(hostData: $0) }
        return items.contains { (item: BackupItem) -> Bool in
            guard item.kind.isHostData else { return false }
            // The open files of a service that writes to a parent would follow the replaced data.
            return sources.contains { item.holds($0) }
                || written.contains { $0.kind == item.kind && Paths.isWithin(item.volume, $0.name) }
        }
    }

    /// The commands that give the operation up, and start its stopped services on the data as it is.
    package func commandsToGiveUp(among services: [Docker.Service]) -> String {
        let held = services.filter { DataHold($0)?.swaps.contains(self) == true }.map(\.spec.name)
        return held.sorted().map { "trivet service resume \($0)" }.joined(separator: "; ")
    }

    package static func all(among services: [Docker.Service]) -> [PendingSwap] {
        services.sorted { $0.spec.name < $1.spec.name }.flatMap { DataHold($0)?.swaps ?? [] }.unique
    }
}
