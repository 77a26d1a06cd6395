package import EngineTypes
import Estate
import FoundationEssentials

/// Keeps a service stopped until every replacement or rollback of its data has finished. It is stored in the service's
/// labels, so it survives an interrupted command.
package struct DataHold: Sendable, Equatable, Codable {
    package var swaps: [PendingSwap]
    /// Whether the operator has also paused the service, so that it stays stopped after its data has been replaced or
    /// rolled back.
    package var staysPaused: Bool

    package init(swaps: [PendingSwap], staysPaused: Bool = false) {
        self.swaps = swaps
        self.staysPaused = staysPaused
    }

    /// Reads a service's unfinished volume replacements and data rollbacks from its labels. Returns nil if it has none.
    package init?(_ service: Docker.Service) {
        let labels = service.spec.labels ?? [:]
        guard labels[Labels.paused] != nil, let reason = labels[Labels.held] else { return nil }
        if let stored = try? JSONDecoder().decode(Self.self, from: Data(labels[Labels.swaps, default: ""].utf8)) {
            self = stored
            return
        }
        // Assume that all of the service's volumes are affected, because earlier Trivet releases recorded only why the
        // service was stopped.
        let volumes = service.trivetVolumes
        if HoldReason(rawValue: reason) == .replacement {
            self.init(swaps: volumes.map { .replacement(of: $0, by: nil) })
        } else {
            let stacks = labels[Labels.stack].map { [$0] } ?? []
            self.init(swaps: [.rollback(of: nil, items: volumes.map { BackupItem(.volume, $0) }, stacks: stacks)])
        }
    }

    package var hasRollback: Bool { swaps.contains { !$0.isReplacement } }

    /// The pending operation to finish first. Volume replacements precede data rollbacks, because a rollback needs its
    /// volumes in place.
    package var next: PendingSwap? { swaps.first { $0.isReplacement } ?? swaps.first }

    package func labels() throws -> [String: String] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        let reason: HoldReason = hasRollback ? .rollback : .replacement
        return [Labels.held: reason.rawValue, Labels.swaps: String(decoding: try encoder.encode(self), as: UTF8.self)]
    }
}

extension Docker.Service {
    /// The host paths and local volumes that the service writes to. A volume that binds a path appears as that path.
    package var hostPlaces: [String] {
        guard let label = spec.labels?[Labels.hostData] else { return [] }
        return (try? JSONDecoder().decode([String].self, from: Data(label.utf8))) ?? []
    }

    /// The named volumes that the service mounts, except those that name another driver.
    package var trivetVolumes: [String] {
        let volumes = mounts.filter { ($0.kind ?? "volume") == "volume" }
        let own = volumes.filter { [nil, StackConversion.driver].contains($0.volume?.driver?.name) }
        let sources: [String] = own.compactMap(\.source)
        return sources.flatMap { ImageVolume.names(for: $0, replicas: usualReplicas ?? 1) }
    }
}
