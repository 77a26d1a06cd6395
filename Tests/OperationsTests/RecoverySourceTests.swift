import Estate
import Foundation
import Hosts
import Planning
import Systems
import Testing
import Trust

@testable import Operations

@Suite(
    .enabled(
        if: FileManager.default.isExecutableFile(atPath: "/usr/bin/restic"),
        "needs restic, which scripts/prepare installs"
    )
)
struct RecoverySourceTests {
    @Test func `hosts that were given up cannot open the backups any more; the new ones and the sheet can`()
        async throws
    {
        let directory = FileManager.default.temporaryDirectory.appending(path: "trivet-given-up-\(UUID().uuidString)")
            .path
        defer { try? FileManager.default.removeItem(atPath: directory) }
        func restic(_ password: String, _ words: String...) async throws -> Bool {
            let environment = ["RESTIC_REPOSITORY": directory, "RESTIC_PASSWORD": password]
            return try await Shell.run(Command("restic", ["--no-cache"] + words, environment: environment)).succeeded
        }
        let key = try await Shell.check(Command("age-keygen")).lines.first { $0.hasPrefix("AGE-SECRET-KEY-1") }
        let line = try await RecoveryKey(try #require(key))
        #expect(try await restic("old", "init"))
        var sheet = Command(
            "restic",
            ["key", "add", "--user", BackupCommands.sheetUser, "--new-password-file", "/dev/stdin"],
            input: line.password.reveal()
        )
        sheet.environment = ["RESTIC_REPOSITORY": directory, "RESTIC_PASSWORD": "old"]
        try await Shell.check(sheet)

        try await RecoverySource(target: .directory(directory), dialogue: FakeOperator()).admit(Secret("new"), line)

        #expect(try await !restic("old", "cat", "config"))
        #expect(try await restic("new", "cat", "config"))
        #expect(try await restic(line.password.reveal(), "cat", "config"))
    }

    @Test func `a backup by an older Trivet, which sealed nothing, opens with a warning`() async throws {
        let directory = FileManager.default.temporaryDirectory.appending(path: "trivet-older-\(UUID().uuidString)").path
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let key = try await Shell.check(Command("age-keygen")).lines.first { $0.hasPrefix("AGE-SECRET-KEY-1") }
        let line = try await RecoveryKey(try #require(key))
        let script = """
            mkdir -p "$1/estate" && cd "$1" && echo '{"trivet.yaml":"estate: x","ssh_config":"ProxyCommand x"}' > estate/estate.json &&
                restic --no-cache init && restic --no-cache backup --tag estate estate
            """
        let environment = ["RESTIC_REPOSITORY": "\(directory)/backups", "RESTIC_PASSWORD": line.password.reveal()]
        try await Shell.check(Command("sh", ["-c", script, "test", directory], environment: environment))

        let estate = try await RecoverySource(target: .directory("\(directory)/backups"), dialogue: FakeOperator())
            .estate(line)

        #expect(estate.files == ["trivet.yaml": "estate: x", "ssh_config.from-backup": "ProxyCommand x"])
        #expect(estate.warnings.count == 2)
    }
}
