import Estate
import Hosts
import Systems

/// Reads the scheduled jobs that `trivet apply` has installed on this host.
struct InstalledJobs: Sendable {
    private let cache = FileCache<[Job]>()

    var all: [Job] {
        cache.value(of: JobsSystem.path) { HostFile.json([Job].self, at: JobsSystem.path) ?? [] }
    }

    /// The Unix time at which the jobs or their time zone last changed.
    var applied: Int { Int(FileStamp(JobsSystem.path)?.modified ?? 0) }
}
