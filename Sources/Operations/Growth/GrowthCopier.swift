import EngineTypes
import Estate
import Hosts
import Planning
import Platform
import Systems

/// Brings the volumes to Ceph and the images to the new hosts.
struct GrowthCopier: Sendable {
    private static let mostPasses = 6
    /// A pass that is this quick is short enough for the outage.
    private static let shortPass = Duration.seconds(5)

    let work: GrowthWork
    let hosts: any HostAccess

    /// Returns the images that some new host could not pull.
    func pull(_ services: [Docker.Service]) async throws -> Set<String> {
        let own = services.filter { $0.spec.labels?[Labels.estate] != nil && !$0.isJob }
        let job = ImagePulls(images: Set(own.map(\.image)).sorted(), logins: work.growth.goal.logins?.reveal() ?? "{}")
        let line = work.dialogue.makeProgressLine()
        defer { line.finish() }
        let targets: [Host] = work.growth.newHosts.compactMap(work.growth.goal.estate.host)
        let results: [Result<[String], any Error>] = await targets.mapInParallel { host in
            await Result.of {
                try await work.runJob(job, on: host, stopping: { work.isStopping }, ifLost: Self.lost) { done in
                    line.show("\(host.name): \(done) of \(job.images.count) images pulled")
                }
            }
        }
        var lacking: Set<String> = []
        for (host, result) in zip(targets, results) {
            for image in try result.get() where try await !relay(image, to: host) { lacking.insert(image) }
        }
        return lacking
    }

    /// Copies an image that is in no registry from the first host. Docker would not find such a copy by its digest.
    private func relay(_ image: String, to host: Host) async throws -> Bool {
        guard ImageReference(image).digest == nil, let first = work.growth.formerHosts.first else { return false }
        work.say("copying the image \(image) to \(host.name)")
        var pipe = VolumeTransfer.between(
            await work.remote(Command("docker", ["save", "--", image]), on: first),
            await work.remote(Command("docker", ["load", "--quiet"]), on: host)
        )
        pipe.timeout = 120
        _ = try await work.programs.run(pipe.whileProgressing)
        return try await hosts.run(Command("docker", ["image", "inspect", "--", image]), on: host.name).succeeded
    }

    /// Repeats the copy while the applications run, until a pass is short or gets no shorter.
    func copyAhead() async throws -> EstateFiles {
        try await work.run(.mountStaging, on: hosts)
        let files = try await survey(measuring: true)
        work.say("copying \(files.total.text) to Ceph")
        var previous: Duration?
        var complaints: String?
        for pass in 1...Self.mostPasses {
            let start: Duration = work.time.now()
            complaints = try await copy(files, isFinal: false, of: pass == 1 ? files.total : nil)
            let duration: Duration = work.time.now() - start
            let isSettled: Bool = duration < Self.shortPass || previous.map { duration > $0 * 0.7 } ?? false
            if isSettled, complaints == nil { break }
            previous = duration
        }
        guard complaints == nil else { throw Self.incomplete(complaints) }
        return files
    }

    /// Copies what has changed, after the applications have stopped.
    ///
    /// - Parameter measured: the files as they were measured earlier.
    func copyRest(after measured: EstateFiles) async throws {
        var files = try await survey(measuring: false).hosts
        for index in files.indices { files[index].files.hasSparseFiles = measured.hosts[index].files.hasSparseFiles }
        // An agent that empties its trash can change a file between the copy and the comparison.
        guard try await copy(EstateFiles(files), isFinal: true) != nil,
            let complaints = try await copy(EstateFiles(files), isFinal: true)
        else { return }
        throw Self.incomplete(complaints)
    }

    private func survey(measuring: Bool) async throws -> EstateFiles {
        let files = try await GrowthSurvey(work.growth, hosts: hosts).files(measuring: measuring)
        guard files.obstacles.isEmpty else { throw Failures(all: files.obstacles) }
        return files
    }

    /// Returns the messages about files that were not copied.
    private func copy(_ files: EstateFiles, isFinal: Bool, of total: LocalFiles.Size? = nil) async throws -> String? {
        let owners: [String: String] = files.owners
        let sources: Set<String> = Set(work.record.formerHosts + owners.values)
        let line = work.dialogue.makeProgressLine()
        defer { line.finish() }
        for (name, own) in files.hosts where sources.contains(name) {
            guard let host = work.growth.goal.estate.host(named: name) else { continue }
            let job = CephCopy(
                foreignVolumes: owners.filter { $0.value != name }.keys.sorted(),
                isOnlySource: sources.count == 1,
                hasSparseFiles: own.hasSparseFiles,
                isFinal: isFinal
            )
            let reply = try await work.runJob(
                job,
                on: host,
                stopping: { !isFinal && work.isStopping },
                ifLost: Self.lost
            ) { counted in
                // rsync counts the holes of sparse files too, which the total leaves out.
                let done = LocalFiles.Size(bytes: min(counted.bytes, total?.bytes ?? .max), files: counted.files)
                line.show("\(name): copied \(done.text)" + (total.map { ", of \($0.text)" } ?? " that have changed"))
            }
            if let complaints = reply.complaints { return complaints }
        }
        return nil
    }

    private static let lost = Failure(.unreachable, "the copy did not finish", next: "run `trivet apply` to continue")

    private static func incomplete(_ complaints: String?) -> Failure {
        let next = "remove the cause, then run `trivet apply` again"
        return Failure(.failed, "some files cannot be copied to Ceph as they are", words: complaints, next: next)
    }
}
