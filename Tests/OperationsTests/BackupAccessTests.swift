import Estate
import Hosts
import Planning
import TestSupport
import Testing
import Trust
import Workspace

@testable import Operations
@testable import Systems

/// With the real sshd, restic and rclone.
@Suite(
    .enabled(if: LocalSFTPServer.isAvailable, "needs root, and the sshd that scripts/test unpacks"),
    .patientTimeouts
)
struct BackupAccessTests {
    @Test func `a server without a shell gets both keys, and keeps every other byte of its key file`() async throws {
        try await LocalSFTPServer.with { server in
            let bench = try await BackupBench(server)
            // A comment in Latin-1, and a last line without its line break.
            let before: [UInt8] = [0x23, 0xe9, 0x0a] + Array(server.authorizedKeys.utf8.dropLast())
            try HostFile.write(server.keysPath, before)
            let result = try await bench.authorise()
            #expect(result.refusal == nil)
            let expected: [UInt8] = before + Array("\n\(result.lines[0])\n\(result.lines[1])\n".utf8)
            #expect(HostFile.read(server.keysPath) == expected)
            try await bench.authorise()
            #expect(HostFile.read(server.keysPath) == expected)
            let login = try await bench.keys().current.login
            try await bench.change { change in
                let isAccepted = try await change.session.server?.accepts(login)
                #expect(isAccepted == true)
            }
        }
    }

    @Test func `a missing key file is created, and one that cannot be read is left alone`() async throws {
        try await LocalSFTPServer.with(keyFiles: "other .ssh/authorized_keys") { server in
            let bench = try await BackupBench(server)
            try server.directory.write(["home/other": server.authorizedKeys])
            try await Shell.check(Command("rm", ["-r", server.directory["home/.ssh"]]))
            try server.directory.link("home/.ssh/authorized_keys", to: "/nowhere")
            #expect(try await bench.authorise().refusal != nil)
            try await Shell.check(Command("test", ["-L", server.keysPath]))

            try await Shell.check(Command("rm", ["-r", server.directory["home/.ssh"]]))
            let result = try await bench.authorise()
            #expect(result.refusal == nil)
            #expect(server.authorizedKeys == "\(result.lines[0])\n\(result.lines[1])\n")
        }
    }

    @Test func `an interrupted rotation locks nobody out, and a finished one refuses the old key and password`()
        async throws
    {
        try await LocalSFTPServer.with { server in
            let bench = try await BackupBench(server, appendOnly: true)
            try await bench.authorise()
            try await bench.createRepository()
            let old = try await bench.keys().current
            let oldSecrets = bench.workbench.directory.text("secrets.yaml.age") ?? ""

            try await bench.change { change in
                try await change.grantNew()
                #expect(try await change.session.open(as: old, appendOnly: true).succeeded)
            }
            #expect(try await bench.keys().awaitsRevocation)
            let new = try await bench.keys().current
            try await bench.change { change in
                #expect(try await change.needsOnlyRevocation())
                try await change.revokeFormer()
                let refused = try await change.session.open(as: old, appendOnly: true)
                #expect(refused.errors.contains("Permission denied"), "\(refused.errors)")
                #expect(try await change.session.open(as: new, appendOnly: true).succeeded)
                #expect(try await Shell.run(change.session.restic(["cat", "config"])).succeeded)
            }
            #expect(try await !bench.opens(old.password))
            #expect(try await !bench.keys().awaitsRevocation)
            #expect(server.authorizedKeys.contains("--append-only ./repo\" \(new.login.publicLine)"))
            #expect(bench.said.contains(" ops@laptop"))

            // `backup init` in an outdated checkout must not bring the old key back.
            try bench.workbench.directory.write(["secrets.yaml.age": oldSecrets])
            let outdated = await #expect(throws: Failure.self) { try await bench.authorise() }
            #expect(outdated?.next?.contains("update secrets.yaml.age") == true)
            #expect(!server.authorizedKeys.contains(old.login.publicKey))
        }
    }

    @Test func `keys that the server reads from another file are changed by hand, and the rotation checks that`()
        async throws
    {
        try await LocalSFTPServer.with(keyFiles: "other") { server in
            try server.directory.write(["home/other": server.authorizedKeys])
            let bench = try await BackupBench(server)
            let lines = try await bench.authorise().lines
            let first = server.authorizedKeys
            try server.directory.write(["home/other": first])
            try await bench.createRepository()
            try await bench.change { change in
                let missing = await #expect(throws: Failure.self) { try await change.grantNew() }
                let next = try #require(try await bench.keys().next)
                let line = BackupServer.line(for: next.login)
                #expect(missing?.next?.contains(line) == true)
                #expect(try await BackupServer.line(for: bench.keys().current.login) == lines[0])

                try server.directory.write(["home/other": "\(first)\(line)\n"])
                try await change.grantNew()
                let remaining = await #expect(throws: Failure.self) { try await change.revokeFormer() }
                #expect(remaining?.what.contains("still accepts the old SSH key") == true)
                #expect(try await bench.keys().awaitsRevocation)
            }
        }
    }

    @Test func `a recovery lists the stacks that were closed to strangers`() async throws {
        try await LocalSFTPServer.with { server in
            let bench = try await BackupBench(server)
            try await bench.authorise()
            try await bench.createRepository()
            try await bench.saveEstate(rules: StatusCoding.encoder().text(StoredRules(unpublished: ["blog"])))
            try await bench.change { try await $0.grantNew() }
            let files = try await RecoverySource(bench.spec, bench.context).estate(bench.line).files
            #expect(files[Workspace.lastUnpublished] == "blog\n")
        }
    }

    @Test func `a recovery ends the old hosts' access, even if its backup is older than their last rotation`()
        async throws
    {
        try await LocalSFTPServer.with { server in
            let bench = try await BackupBench(server)
            try await bench.authorise()
            try await bench.createRepository()
            try await bench.saveEstate()
            let first = try await bench.keys().current
            try await bench.change { try await $0.grantNew() }
            let second = try await bench.keys().current

            let target = try ScratchDirectory()
            let person = FakeOperator(assumeYes: true, hear: bench.hosts.say)
            let fingerprint = try await server.fingerprint()
            let source = RecoverySource(target: bench.spec.target, fingerprint: fingerprint, dialogue: person)
            var recovery = EstateRecovery(source: source, into: target["estate"])
            recovery.key = OperatorKey(environment: ["TRIVET_KEY": target["key"]])
            try await recovery.run(bench.line)

            #expect(bench.said.contains("refuses the old SSH key"), "\(bench.said)")
            for old in [first, second] {
                #expect(!server.authorizedKeys.contains(old.login.publicKey))
                #expect(try await !bench.opens(old.password))
            }
            let secrets = try await SecretStore(directory: target["estate"], key: recovery.key).load()
            let authority = try Authority(directory: target["estate"], secrets: secrets)
            let new = try authority.backupKeys(of: "tern").current
            try await bench.change { change throws in
                #expect(try await change.session.open(as: new, appendOnly: false).succeeded)
                #expect(try await Shell.run(change.session.restic(["cat", "config"])).succeeded)
            }
            #expect(try authority.certificates(for: bench.workspace.estate()).logins != nil)
            withExtendedLifetime(target) {}
        }
    }

    @Test func `a recovery with --yes accepts neither an unknown host key nor another fingerprint`() async throws {
        try await LocalSFTPServer.with { server in
            let bench = try await BackupBench(server)
            func refusal(_ person: FakeOperator, fingerprint: String? = nil) async -> Failure? {
                let source = RecoverySource(target: bench.spec.target, fingerprint: fingerprint, dialogue: person)
                return await #expect(throws: Failure.self) { try await source.open(bench.line) { _ in } }
            }
            #expect(await refusal(FakeOperator(assumeYes: true, agrees: { false }))?.kind == .declined)
            let unattended = await refusal(FakeOperator(isInteractive: false, assumeYes: true))
            #expect(unattended?.next?.contains("--fingerprint") == true)
            let other = await refusal(FakeOperator(assumeYes: true), fingerprint: "SHA256:other")
            #expect(other?.what.contains("no SSH host key with that fingerprint") == true)
        }
    }

    @Test func `a key file that the server does not read is no proof that the sheet can log in`() async throws {
        try await LocalSFTPServer.with(keyFiles: "other") { server in
            try server.directory.write(["home/other": server.authorizedKeys])
            let refusal = try await BackupBench(server).authorise().refusal
            #expect(refusal?.contains("refuses the recovery sheet's key") == true)
        }
    }

    @Test func `a repository that missed a rotation is rotated, and both key files are listed`() async throws {
        try await LocalSFTPServer.with { server in
            let bench = try await BackupBench(server)
            try await bench.createRepository()
            try await BackupKeys.generateNext(in: bench.workspace.store)
            try await BackupKeys.promoteNext(in: bench.workspace.store)
            try server.directory.write(["home/.ssh/authorized_keys2": "ssh-ed25519 AAAAother ann@desk\n"])
            try await bench.change { (change: BackupAccessChange) async throws -> Void in
                try await change.grantNew()
                try await change.revokeFormer()
            }
            let password = try await bench.keys().current.password
            #expect(try await bench.opens(password))
            #expect(bench.said.contains("do not recognise:\n    AAAAother ann@desk"), "\(bench.said)")
            #expect(bench.said.contains(" ops@laptop"))
        }
    }

    @Test func `a server that is down is named, and does not count as refusing a key`() async throws {
        try await LocalSFTPServer.with { server in
            let bench = try await BackupBench(server)
            try await bench.change { change in
                try await server.stop()
                await #expect(throws: Failure.self) { try await change.session.server?.accepts(bench.line.login()) }
            }
            let failure = await #expect(throws: Failure.self) { try await BackupSetup(bench.context).run() }
            #expect(failure?.what == "the backup server box@127.0.0.1:\(server.port) refused the connection")
            #expect(failure?.next?.hasPrefix("start the server") == true)
        }
    }
}
