import Planning
import Synchronization
import Testing

@testable import Agent
@testable import DataStores

/// Each listing finds one item, whose name is the number of that listing.
final class StoreInventoriesTests: Sendable {
    private let counts = Mutex<[BackupItem.Kind: Int]>([:])
    private let isPostgresStuck = Mutex(false)
    private let isFailing = Mutex(false)

    private func list(_ kind: BackupItem.Kind) async -> StoreInventory? {
        let number: Int = counts.withLock { counts in
            counts[kind, default: 0] += 1
            return counts[kind, default: 0]
        }
        while kind == .postgres, isPostgresStuck.withLock({ $0 }), !Task.isCancelled {
            try? await Task.sleep(for: .milliseconds(5))
        }
        if isFailing.withLock({ $0 }) { return nil }
        return StoreInventory(items: [BackupItem(kind, "\(number)")])
    }

    private func withInventories(_ body: (StoreInventories) async throws -> Void) async throws {
        let inventories = StoreInventories(host: "kestrel", kinds: [.volume, .postgres]) { await self.list($0) }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { await inventories.work() }
            defer { group.cancelAll() }
            try await body(inventories)
        }
    }

    /// Reads the items once no kinds but `pending` are being listed.
    private func items(of inventories: StoreInventories, pending: [BackupItem.Kind] = []) async throws -> [String] {
        var reading = await inventories.read()
        while reading.refreshing != pending {
            try await Task.sleep(for: .milliseconds(5))
            reading = await inventories.read()
        }
        return reading.inventories.values.flatMap(\.items).map(\.rawValue).sorted()
    }

    @Test func `concurrent readers share the first listing, and wait for it`() async throws {
        try await withInventories { inventories in
            async let first = inventories.read()
            async let second = inventories.read()
            let readings: [StoreInventories.Reading] = await [first, second]
            let sizes: [Int] = readings.map { $0.inventories.count }
            #expect(sizes == [2, 2])
        }
        let listings: [Int] = counts.withLock { Array($0.values) }
        #expect(listings == [1, 1])
    }

    @Test func `a slow store delays neither the report nor another store, and its requests are merged`() async throws {
        try await withInventories { inventories in
            _ = await inventories.read()
            isPostgresStuck.withLock { $0 = true }
            await inventories.refresh([.postgres, .volume])
            while counts.withLock({ $0[.postgres] }) != 2 { try await Task.sleep(for: .milliseconds(5)) }
            let meanwhile = try await items(of: inventories, pending: [.postgres])
            #expect(meanwhile == ["pg/1", "volume/2"])
            for _ in 0..<5 { await inventories.refresh([.postgres]) }
            isPostgresStuck.withLock { $0 = false }
            let afterwards = try await items(of: inventories)
            #expect(afterwards == ["pg/3", "volume/2"])
        }
    }

    @Test func `a kind whose first listing fails is reported as unlisted`() async throws {
        isFailing.withLock { $0 = true }
        try await withInventories { inventories in
            let reading = await inventories.read()
            #expect(reading.unlisted == [.volume, .postgres])
        }
    }

    @Test func `a failed listing keeps the previous items`() async throws {
        try await withInventories { inventories in
            _ = await inventories.read()
            isFailing.withLock { $0 = true }
            await inventories.refresh([.postgres, .volume])
            let found = try await items(of: inventories)
            #expect(found == ["pg/1", "volume/1"])
        }
    }
}
