import DataStores
import Engines
import Estate
import Foundation
import Hosts
import Planning
import TestSupport
import Testing

@testable import Systems

/// A repository in a directory of its own, and the hosts' commands against it.
struct Repository {
    static let isPossible =
        FileManager.default.isExecutableFile(atPath: "/usr/bin/restic")
        && FileManager.default.isWritableFile(atPath: "/run")

    let directory = FileManager.default.temporaryDirectory.appending(path: "trivet-restic-\(UUID().uuidString)").path
    let access: ResticAccess
    var place: String { "\(directory)/repository" }
    private var program: String { "\(directory)/restic" }

    init(target: BackupTarget? = nil, appendOnly: Bool = false) throws {
        access = ResticAccess(
            directory: directory,
            target: target ?? .directory("\(directory)/repository"),
            appendOnly: appendOnly
        )
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        try Data("secret".utf8).write(to: URL(filePath: access.password))
        var onHost = access
        onHost.trivet = "\(Project.root)/.build/debug/trivet"
        try Data(onHost.script(on: "kestrel").reveal().utf8).write(to: URL(filePath: program))
        try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: program)
    }

    func remove() { try? FileManager.default.removeItem(atPath: directory) }

    func make() async throws { #expect(try await run(Command(BackupsSystem.program, ["init"])).status == 0) }

    static func saving(_ item: BackupItem, _ dump: String) -> Command {
        BackupCommands.saveDump(item, "tern", ["sh", "-c", dump])
    }

    func save(_ item: BackupItem, _ dump: String) async throws -> Int32 {
        try await run(Self.saving(item, dump)).status
    }

    func saveHost(at time: String, tag: String = "estate") async throws {
        let words = ["backup", "--host", "tern", "--tag", tag, "--time", time, "/etc/hostname"]
        #expect(try await run(Command(BackupsSystem.program, words)).status == 0)
    }

    func snapshots() async throws -> [Restic.Snapshot] {
        try Restic.Snapshot.list(try await run(Command(BackupsSystem.program, ["snapshots", "--json"])).output)
    }

    var settings: BackupSettings {
        BackupSettings(BackupSpec(target: access.target, appendOnly: access.appendOnly), estate: "tern")
    }

    var places: JobPlaces {
        var places = JobPlaces()
        places.program = "\(Project.root)/.build/debug/trivet"
        places.restic = program
        places.otherDocker = "true"
        places.root = directory
        return places
    }

    /// The command that an agent would start for a job.
    ///
    /// - Parameter volumes: the storage root, if it is not the repository's own directory.
    func job(_ job: BackupJob, volumes: String? = nil, without: [String] = [], places: JobPlaces? = nil) throws
        -> Command
    {
        var settings = settings
        settings.hostData = [HostData("\(directory)/host data")]
        settings.without = without
        let config = VolumeConfig(engine: .directory, root: volumes ?? directory)
        let request = BackupJobRequest(
            job,
            host: "kestrel",
            settings: settings,
            volumes: config,
            places: places ?? self.places
        )
        return try Self.command(for: request)
    }

    /// The command that gives a job its request, and prints the job's messages on standard output.
    static func command(for request: BackupJobRequest) throws -> Command {
        let job = try request.command()
        let script = "exec \"$@\" 2>&1 << END\n$0\nEND"
        return Command("sh", ["-c", script, job.input ?? "", job.executable] + job.arguments)
    }

    /// Runs a job, and reads its output as the agent reads its log.
    func record(_ job: BackupJob, places: JobPlaces? = nil) async throws -> BackupRecord {
        let result = try await run(Command("sh", ["-c", "exec \(text(try self.job(job, places: places))) 2>&1"]))
        return try Self.record(of: job, output: result.output, status: result.status)
    }

    static func record(of job: BackupJob, output: String, status: Int32) throws -> BackupRecord {
        let heading = String(decoding: try StatusCoding.encoder().encode(job), as: UTF8.self)
        return try #require(
            BackupRecord(log: "JOB 1 \(heading)\n\(output)\nEND 2 \(status)", host: "a", isAlive: false)
        )
    }

    /// Returns the command as a line of shell that uses this repository's restic.
    func text(_ command: Command) -> String { "\(own(command))" }

    private func own(_ command: Command) -> Command {
        var command = command
        command.arguments = command.arguments.map { $0.replacing(BackupsSystem.program, with: program) }
        if command.executable == BackupsSystem.program { command.executable = program }
        return command
    }

    func run(_ command: Command, input: String = "") async throws -> CommandResult {
        var command = own(command)
        command.environment["RESTIC_CACHE_DIR"] = "\(directory)/cache"
        command.input = input
        command.timeout = 600
        return try await Shell.run(command)
    }
}
