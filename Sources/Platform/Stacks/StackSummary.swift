package import FoundationEssentials
package import Planning
package import Systems

/// One stack as a whole, as its page in the console and `trivet status STACK` show it. A list is nil if no agent
/// reported it, and empty if the stack has nothing of that kind.
package struct StackSummary: Sendable, Equatable, Codable {
    /// The resources in use. A value is nil if it was not measured.
    package struct Usage: Sendable, Equatable, Codable {
        /// The memory of the running containers, in bytes.
        package var memory: Int?
        /// The CPU usage of the running containers. One fully used core is 1.
        package var processor: Double?
        /// The bytes of the volumes and databases. It is nil until all of them have been measured.
        package var disk: Int?
    }

    package struct Database: Sendable, Equatable, Codable {
        package var name: String
        /// `MariaDB` or `PostgreSQL`.
        package var engine: String
        package var size: Int?
    }

    package struct Backup: Sendable, Equatable, Codable {
        package var item: BackupItem
        /// Whether any host backs up the item.
        package var isScheduled: Bool
        /// The start of the last complete backup.
        package var saved: Date?
        /// The start of the last restore test that has passed, unless a later one has failed.
        package var tested: Date?
        /// Says that the last backup or the last restore test has failed.
        package var problem: String?
    }

    package var name: String
    /// The reasons why the stack does not work as it should, one sentence each.
    package var problems: [String]
    package var usage: Usage
    /// The memory and CPU usage of each service, by its full name.
    package var serviceUsage: [String: Usage]
    package var services: [ServiceStatus]
    package var routes: [RouteStatus]
    package var volumes: [VolumeStatus]?
    package var databases: [Database]?
    package var jobs: [JobStatus]?
    package var backups: [Backup]?
    /// The kept releases, newest first.
    package var releases: [ReleaseSummary]?
    /// The room that the whole estate has left.
    package var spareMemory: SpareMemory?

    /// The problems that concern the stack's scheduled backups.
    package var backupProblems: [String] {
        (backups ?? []).compactMap { (backup: Backup) -> String? in
            guard backup.isScheduled, let problem = backup.problem else { return nil }
            return "\(backup.item.rawValue): \(problem)"
        }
    }

    /// Whether all services have been paused or scaled to zero.
    package var isStopped: Bool { services.allSatisfy { $0.desired == 0 } }

    /// Describes a stack that has no problems.
    package var state: String {
        if isStopped { return services.contains { $0.paused != nil } ? "paused" : "stopped" }
        if services.contains(where: \.isUpdating) { return "updating" }
        return services.contains { $0.paused != nil } ? "running, partly paused" : "running"
    }
}
