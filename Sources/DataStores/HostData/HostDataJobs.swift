package import Hosts
import Planning
import Systems

/// Lists the host paths or local volumes that one host has, and their copies.
package struct HostDataSurvey: HostJob {
    package struct Findings: Sendable, Codable {
        /// The items that have data to back up.
        var filled: [BackupItem] = []
        /// All items that exist, including empty ones and copies.
        var existing: [BackupItem] = []
        /// A sentence for each item that cannot be backed up.
        var refusals: [String] = []
    }

    package static let name = "host-data-survey"
    let data: [HostData]
    let host: String
    let places: HostPlaces

    package func run(in job: HostJobContext<Never>) async throws -> Findings {
        let used: [String] = try await places.used()
        var found = Findings()
        for one in data {
            do {
                try await describe(one, isUsed: used.contains(one.source), in: &found)
            } catch let failure as JobFailure where failure.status == BackupCommands.Status.missing {
                continue
            } catch {
                found.refusals.append(
                    "\(one.source) on \(host) is not backed up, because \(JobFailure(error).words): mount another path, "
                        + "mount it read-only, or list it under `backup.without`"
                )
            }
        }
        return found
    }

    private func describe(_ data: HostData, isUsed: Bool, in found: inout Findings) async throws {
        let place = try await places.locate(data.source)
        let (kind, name) = (data.item.kind, data.item.name)
        found.existing += place.labels().map { BackupItem(kind, "\(name)\(HostData.copyInfix)\($0)@\(host)") }
        guard !place.hasUnfinishedSwap, let inode = Inode(place.path), inode.kind == .directory || inode.kind == .file
        else { return }
        for link in places.linksLeaving(data.source) {
            found.refusals.append(
                "\(link) on \(host) is not backed up, because a symbolic link leads out of \(data.source): "
                    + "mount the link's target instead, or list it under `backup.without`"
            )
        }
        let item = BackupItem(kind, "\(name)@\(host)")
        found.existing.append(item)
        // A new directory must never become the newest backup, whether it is empty or a recovery has found it.
        let hasData: Bool = try await place.hasFiles() && !places.awaited.contains(data.source)
        if hasData || isUsed || place.wasRestored { found.filled.append(item) }
    }
}

/// Replies with the ``HostPlace/obstacle`` to a swap.
package struct HostDataCheck: HostJob {
    package static let name = "host-data-check"
    let source: String
    let places: HostPlaces

    package func run(in job: HostJobContext<Never>) async throws -> String? {
        try await explaining("the data cannot be read") { try await places.locate(source).obstacle }
    }
}

/// Swaps a place with one of its copies, and replies with the path of the replaced files.
package struct HostDataSwap: HostJob {
    package static let name = "host-data-swap"
    let source: String
    let other: String
    let aside: String
    let places: HostPlaces

    package func run(in job: HostJobContext<Never>) async throws -> String? {
        try await explaining("replacing \(source.visible) failed") {
            try await places.locate(source).swap(in: other, keeping: aside)
        }
    }
}

private func explaining(_ what: String, _ body: () async throws -> String?) async throws -> String? {
    do { return try await body() } catch {
        throw Failure(.refused, what, words: JobFailure(error).words, next: "trivet status")
    }
}
