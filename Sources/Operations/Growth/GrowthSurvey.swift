import DataStores
import EngineTypes
import Estate
import Planning
import Platform
import Systems

/// Reads the files and services that a growth moves.
struct GrowthSurvey: Sendable {
    private let growth: Growth
    private let hosts: any HostAccess

    init(_ growth: Growth, hosts: any HostAccess) {
        self.growth = growth
        self.hosts = hosts
    }

    func complete(_ plan: inout Plan) async {
        guard hosts.failures.isEmpty else {
            let what = "the estate cannot grow while a host does not respond"
            return plan.obstacles.append(
                Failure(.refused, what, next: "make all hosts reachable, then run `trivet apply`")
            )
        }
        do {
            let needsFiles: Bool = growth.movesVolumes && growth.record.stage != .start
            let files: EstateFiles = needsFiles ? try await files(measuring: true) : EstateFiles([])
            let services = try await ServiceChanger.find(among: hosts) { _ in }.services()
            GrowthForecast(growth, files: files, services: services).complete(&plan)
        } catch {
            plan.obstacles += (error as? Failures)?.all ?? [Failure.of(error, while: "inspecting the volumes")]
        }
    }

    func files(measuring: Bool) async throws -> EstateFiles {
        let first = try await files(LocalFilesSurvey(measures: measuring))
        guard !first.duplicates.isEmpty else { return first }
        return try await files(LocalFilesSurvey(measures: measuring, duplicates: first.duplicates))
    }

    /// The services that still have a container with a volume.
    func users() async throws -> [String] { try await files(LocalFilesSurvey()).hosts.flatMap(\.files.services) }

    private func files(_ request: LocalFilesSurvey) async throws -> EstateFiles {
        let estate = growth.goal.estate
        let read = await hosts.each(estate.hosts.map(\.name)) { (name: String) -> LocalFiles in
            var job = request
            if job.measures { job.devices = estate.host(named: name)?.devices ?? [] }
            var files = try await hosts.runJob(job, on: name)
            files.diskBytes += estate.host(named: name)?.fileBytes ?? 0
            return files
        }
        guard read.failures.isEmpty else { throw Failures(all: read.failures) }
        return EstateFiles(estate.hosts.compactMap { host in read.byHost[host.name].map { (host.name, $0) } })
    }
}
