import Engines
import Estate
import Foundation
import Hosts
import Planning
import Systems
import Testing

@testable import DataStores

final class HostPlaceTests: Sendable {
    private let root = FileManager.default.temporaryDirectory.appending(path: "trivet-data-\(UUID().uuidString)").path
    private var path: String { "\(root)/app" }

    init() async throws {
        let script = """
            mkdir -p "$0/app/restic" "$0/app.trivet-new" "$0/big"; cd "$0"
            echo x > app/.bashrc; ln -s ../big app/data; ln -s app link; ln -s loop loop
            """
        try await Shell.check(Command("sh", ["-ec", script, root]))
    }

    deinit { try? FileManager.default.removeItem(atPath: root) }

    private func request() -> BackupJobRequest {
        BackupJobRequest(.save(HostData(path).item), host: "kestrel", settings: settings("restic"), places: jobPlaces)
    }

    private func settings(_ repository: String) -> BackupSettings {
        var settings = BackupSettings(BackupSpec(target: .directory("\(root)/\(repository)")), estate: "tern")
        settings.hostData = [HostData(path)]
        settings.innerPaths = ["\(path)/data", "\(path)/restic"]
        settings.awaitedData = [path]
        return settings
    }

    private var jobPlaces: JobPlaces {
        var places = JobPlaces()
        places.otherDocker = "true"
        places.root = root
        return places
    }

    private func places(repository: String = "restic") -> HostPlaces {
        HostPlaces(settings(repository), places: jobPlaces)
    }

    private func survey() async throws -> HostDataSurvey.Findings {
        let survey = HostDataSurvey(data: [HostData(path)], host: "kestrel", places: places())
        return try await survey.run(in: HostJobContext<Never>())
    }

    private func failedRestore() async -> JobFailure? {
        let item = HostData(path).item
        let snapshot = Restic.Snapshot(id: "ab", time: Date(), paths: [path], tags: [])
        let restore = BackupRestore(item: item, snapshot: snapshot, into: item.volume)
        let context = JobContext(request: request(), log: JobLog { _ in })
        let restoring = HostDataRestore(restore: restore, source: path, context: context)
        return await #expect(throws: JobFailure.self) { try await restoring.run(as: "") }
    }

    private func refusal(of source: String) async -> String {
        let failure = await #expect(throws: JobFailure.self) { _ = try await self.places().locate(source) }
        return failure?.words ?? ""
    }

    @Test func `files that a recovery finds in a path are not its data until it is restored`() async throws {
        let before = try await survey()
        let name: String = HostData(path).item.name
        #expect(before.filled.isEmpty)
        #expect(before.existing.map(\.name) == ["\(name).trivet-new@kestrel", "\(name)@kestrel"])
        #expect(await failedRestore()?.words.contains("trivet restore \(path) --replace") == true)
        try await Shell.check(Command("touch", ["\(path).trivet-new/page"]))
        #expect(try await places().locate(path).swap(in: "new", keeping: "old") == "\(path).trivet-old")
        #expect(try await survey().filled.count == 1)
        #expect(await failedRestore()?.status == BackupCommands.Status.present)
    }

    @Test func `a link is followed only if no container can change it`() async throws {
        #expect(try await places().locate("\(root)/link").path == path)
        #expect(await refusal(of: "\(root)/link/data/x").contains("a container can change"))
        #expect(await refusal(of: "\(root)/loop").contains("loop of symbolic links"))
        let refusals: [String] = try await survey().refusals
        #expect(refusals.count == 1 && refusals[0].hasPrefix("\(path)/data on kestrel is not backed up"))
    }

    @Test func `the directories of Trivet and of the kernel are refused`() async {
        #expect(await refusal(of: "/var/lib") == "/var/lib contains /var/lib/trivet")
        #expect(await refusal(of: "/../etc/./trivet/keys") == "/etc/trivet/keys is inside /etc/trivet")
    }

    @Test func `a path that holds the repository is not swapped`() async throws {
        #expect(try await places().locate(path).obstacle == nil)
        let place = try await places(repository: "app/restic").locate(path)
        #expect(place.obstacle?.contains("backup repository") == true)
        await #expect(throws: JobFailure.self) { _ = try await place.swap(in: "new", keeping: "old") }
        #expect(HostFile.exists("\(path)/.bashrc"))
    }

    @Test(arguments: ["out", "in"]) func `an interrupted swap of entries is finished by the next`(phase: String)
        async throws
    {
        let record = "\(root)/var/lib/trivet/host-data/\(Digest.sha256(path).prefix(32)).swap"
        try HostFile.write(record, Array("new old \(phase)\n".utf8), owner: nil, group: nil)
        let moved: String = phase == "out" ? "app/data" : "app/data app/restic app/.bashrc"
        let script = #"cd "$0"; mkdir app.trivet-old; touch app.trivet-new/page; mv $1 app.trivet-old"#
        try await Shell.check(Command("sh", ["-ec", script, root, moved]))
        #expect(try await survey().filled.isEmpty)
        #expect(try await places().locate(path).swap(in: "new", keeping: "older") == "\(path).trivet-old")
        #expect(try FileSystem.names(in: path) == ["page"])
        #expect(try FileSystem.names(in: "\(path).trivet-old") == [".bashrc", "data", "restic"])
        #expect(!HostFile.exists(record))
    }
}
