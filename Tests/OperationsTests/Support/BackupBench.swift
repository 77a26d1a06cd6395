import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems
import TestSupport
import Testing
import Trust
import Workspace

@testable import Operations

/// An estate directory with a real restic repository, whose files are in a local directory.
struct BackupBench: Sendable {
    let workbench: Workbench
    let hosts = FakeEstate()
    let spec: BackupSpec
    let line: RecoveryKey
    private let repository: String

    var workspace: Workspace { workbench.workspace }
    var context: OperationContext { workbench.context(hosts) }
    var said: String { hosts.said.joined(separator: "\n") }

    init(_ location: String, repository: String, appendOnly: Bool = false, files: [String: String] = [:]) async throws {
        workbench = try await Workbench("backup: { to: \"\(location)\", append_only: \(appendOnly) }\n", files: files)
        let backup = try workbench.workspace.estate().backup
        spec = try #require(backup)
        line = try await RecoveryKey(workbench.workspace.key)
        self.repository = repository
    }

    init(_ server: LocalSFTPServer, appendOnly: Bool = false) async throws {
        let files = ["ssh_config": server.operatorConfiguration]
        try await self.init(server.location, repository: server.repository, appendOnly: appendOnly, files: files)
    }

    func keys() async throws -> BackupKeys {
        try Authority(directory: workspace.directory, secrets: try await workspace.store.load()).backupKeys(of: "tern")
    }

    @discardableResult
    func authorise() async throws -> BackupSetup.Authorisation {
        try await BackupSetup(context).authorise(spec, of: workspace.estate())
    }

    /// Runs restic on the repository's files, without the server.
    func restic(_ password: Secret, _ words: String...) async throws -> CommandResult {
        let environment = ["RESTIC_REPOSITORY": repository, "RESTIC_PASSWORD": password.reveal()]
        return try await Shell.run(Command("restic", ["--no-cache"] + words, environment: environment, timeout: 600))
    }

    func opens(_ password: Secret) async throws -> Bool {
        try await restic(password, "cat", "config", "--no-lock").succeeded
    }

    func createRepository() async throws {
        let result = try await restic(keys().current.password, "init")
        try #require(result.succeeded, "\(result.errors)")
    }

    /// Backs up the estate's directory as a host would.
    func saveEstate(rules: String = "") async throws {
        var files: [String: String] = [:]
        for name in ["trivet.yaml", "secrets.yaml.age", "authority.pem"] {
            files[name] = workbench.directory.text(name)
        }
        let json = String(decoding: try JSONEncoder().encode(files), as: UTF8.self)
        let copy = try ScratchDirectory(["estate/estate.json": json, "estate/rules.json": rules])
        let password = try await keys().current.password
        let script = #"cd "$0" && restic --no-cache backup --tag estate estate"#
        let environment = ["RESTIC_REPOSITORY": repository, "RESTIC_PASSWORD": password.reveal()]
        try await Shell.check(Command("sh", ["-c", script, copy.path], environment: environment, timeout: 600))
        withExtendedLifetime(copy) {}
    }

    /// Opens the backups as one run of `trivet backup rotate` does.
    func change(_ body: (BackupAccessChange) async throws -> Void) async throws {
        try await RecoverySource(spec, context).open(line) { session in
            try await body(
                BackupAccessChange(
                    estate: "tern",
                    directory: workspace.directory,
                    store: workspace.store,
                    appendOnly: spec.appendOnly,
                    session: session,
                    repository: session.keys,
                    dialogue: context.dialogue
                )
            )
        }
    }
}
