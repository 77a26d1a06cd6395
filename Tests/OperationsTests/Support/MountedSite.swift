import EngineTypes
import Escaping
import Estate
import Hosts
import Planning
import TestSupport
import Testing

@testable import Operations
@testable import Systems
@testable import Workspace

/// A stack that mounts `./conf`, with its checkout and its host's storage in a scratch directory.
struct MountedSite: HostAccess, LocalDirectories {
    static let volume = "host/volumes/site_conf"

    let files: ScratchDirectory
    let isReadOnly: Bool
    var checkout = "first"
    /// Whether a recovery has brought back only a part of the directory.
    var isPartial = false
    /// The mounts of the service `other`.
    var otherMounts: [String] = []
    /// The files from which the Compose reader learns which directories exist.
    var listed: [String: String] = ["conf/file": ""]
    let reachable: [String] = ["box"]
    let failures: [Failure] = []
    let roster = Docker.Roster()

    init(_ local: [String: String], isReadOnly: Bool = false) throws {
        files = try ScratchDirectory(["host/volumes/other/file": ""])
        self.isReadOnly = isReadOnly
        try HostFile.makeDirectory(files["conf"])
        for (path, text) in local { try files.write(["conf/\(path)": text]) }
    }

    /// Runs a script in the scratch directory, in which `$V` is the volume.
    @discardableResult
    func shell(_ script: String) async throws -> String {
        try await Shell.check(Command("sh", ["-ec", "cd \(files.path); V=\(Self.volume)\n\(script)"])).output
    }

    func text(_ path: String) -> String? { files.text("\(Self.volume)/\(path)") }

    func step() throws -> VolumeSeeding {
        let design = try self.design()
        return try #require(VolumeSeeding(design))
    }

    func design() throws -> Design {
        let mount: String = isReadOnly ? "./conf:/conf:ro" : "./conf:/conf"
        let other = "other: { image: a, volumes: \(otherMounts) }"
        let compose = "services: { web: { image: a, volumes: ['\(mount)'] }, \(other) }"
        let checked = EstateCheck.check(
            estateText: "estate: tern\nhosts: { box: local }\nstacks: { site: { compose: compose.yaml } }\n",
            file: "trivet.yaml",
            files: FileSource(listed.merging(["compose.yaml": compose]) { $1 }),
            secretNames: nil
        )
        var design = Design(
            estate: try #require(checked.estate),
            stacks: checked.stacks,
            certificates: Certificates(identity: "1", authority: "A", hosts: [:], uploads: "", watch: Secret(""))
        )
        design.services.localDirectories = self
        return design
    }

    func plan() async throws -> ClusterStepPlan {
        let decide = try await step().outlook(self, system: StacksSystem.name, stage: 0)
        return decide([])
    }

    func apply() async throws {
        let runner = StepRunner(hosts: self, system: StacksSystem.name, stage: 0, sink: { _ in }, isStopping: { false })
        let failures = try await runner.run(step())
        #expect(failures == [])
    }

    /// The revision of the volume that the service `web` must run with.
    func revision() async throws -> String? {
        let services: [Stack.Service] = try await step().stacksWithRevisions(self).flatMap(\.services)
        #expect(services.first?.revisions?["site_conf"] == nil)
        return services.last?.revisions?["site_conf"]
    }

    func list(_ directory: String) async throws -> LocalDirectory {
        DirectoryScan.list(files[directory], checkout: checkout, cache: files["cache"])
    }

    func completion(of directory: String) -> String? { isPartial ? "complete it" : nil }

    func gitFacts(about listing: FileListing, in directory: String) async -> GitFacts {
        await GitDirectory(path: files[directory]).facts(about: listing)
    }

    /// Commits the directory, in a repository that ignores these patterns.
    func commit(ignoring patterns: String = "") async throws {
        try files.write([".gitignore": patterns])
        try await shell(
            "git init -q; git add -A conf .gitignore; "
                + "git -c user.name=a -c user.email=a@a.example -c commit.gpgsign=false commit -qm state"
        )
    }

    func send(
        _ paths: [String],
        of directory: String,
        to script: String,
        on host: Host,
        onBytes: @escaping @Sendable (Int) -> Void
    ) async throws -> CommandResult {
        let receiver = Command("sh", ["-c", rooted(script)])
        let command = VolumeSeeding.sending(paths, of: files[directory], to: receiver)
        return try await SeedTransfer(onBytes: onBytes).run(command)
    }

    private func rooted(_ text: String) -> String { text.replacingBytes(VolumeConfig.root, with: files["host"]) }

    func run(_ command: Command, on host: String) async throws -> CommandResult {
        guard command.arguments.contains(VolumeFilesRequest.commandName) else {
            return try await Shell.run(Command(command.executable, command.arguments.map { rooted($0) }))
        }
        let response = try VolumeEditor(root: files["host"]).respond(to: Array((command.input ?? "").utf8))
        return CommandResult(status: 0, output: String(decoding: response, as: UTF8.self))
    }

    func facts(of host: String) -> Facts? { nil }
    func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String { "" }
    func observe(_ resources: [Resource], on host: String) async throws -> [Observation] { [] }
    func apply(_ resource: Resource, _ change: Change, system: SystemName, on host: String, report: @escaping Reporter)
        async throws
    {}
}
