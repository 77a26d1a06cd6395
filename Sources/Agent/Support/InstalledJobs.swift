import Estate
import FoundationEssentials
import Hosts
import Systems

/// Reads the scheduled jobs that `trivet apply` has installed on this host.
struct InstalledJobs: Sendable {
    private let cache = FileCache<[Job]>()

    var all: [Job] {
        cache.value(of: JobsSystem.path) {
            HostFile.read(JobsSystem.path).flatMap { try? JSONDecoder().decode([Job].self, from: Data($0)) } ?? []
        }
    }

    /// The Unix time at which the jobs or their time zone last changed.
    var applied: Int { Int(FileStamp(JobsSystem.path)?.modified ?? 0) }
}
