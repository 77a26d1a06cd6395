import DataStores
import Engines
import Estate
import Foundation
import Hosts
import Planning
import Testing

@testable import Agent
@testable import Systems

@Suite(.enabled(if: Repository.isPossible, "needs root and restic, which scripts/prepare installs"))
final class ResticFailureTests: Sendable {
    private let item = BackupItem(.volume, "pages")
    private let repository: Repository
    private var volume: String { "\(repository.directory)/volumes/pages" }

    init() async throws {
        repository = try Repository()
        try await repository.make()
        try FileManager.default.createDirectory(atPath: volume, withIntermediateDirectories: true)
        try Data("hello".utf8).write(to: URL(filePath: "\(volume)/page"))
    }

    deinit { repository.remove() }

    private var save: Command { get throws { try repository.job(.save(item)) } }

    @Test func `a backup names the lock of a live process, and removes it once that process is dead`() async throws {
        // restic keeps its exclusive lock while it waits for the new password.
        let save = try save
        let script = """
            cd "$0" && mkfifo never || exit
            ./restic key passwd --new-password-file never > /dev/null 2>&1 &
            holder=$!
            echo $holder
            until ls repository/locks | grep -qx '[0-9a-f]*'; do sleep 0.1; done
            { \(repository.text(save)); echo "status $?"; } > log 2>&1 &
            until grep -qsE 'lockWait|^status ' log; do sleep 0.1; done
            kill -KILL $holder
            wait
            cat log
            """
        let result = try await repository.run(Command("bash", ["-c", script, repository.directory]))
        let holder = try #require(result.lines.first)
        #expect(result.output.contains("of process \(holder) on kestrel,"))
        #expect(result.lines.last == "status 0")
    }

    @Test func `a partial backup is marked in the repository for as long as it exists`() async throws {
        let save = try save
        #expect(try await repository.run(save).status == 0)
        #expect(
            FileManager.default.createFile(
                atPath: "\(volume)/secret",
                contents: Data([1]),
                attributes: [.posixPermissions: 0]
            )
        )
        let limited = ["--bounding-set=-dac_override,-dac_read_search", save.executable] + save.arguments
        #expect(try await repository.run(Command("setpriv", limited)).status == 3)
        let reader = RepositoryReader { try await self.repository.run($0) }
        let catalog = BackupCatalog(await reader.read(repository.settings, records: [], previous: nil).snapshots)
        #expect(catalog.backups.map(catalog.isPartial) == [true, false])

        _ = try await repository.run(repository.job(.tidy))
        #expect(try await repository.snapshots().count == 3)
        _ = try await repository.run(
            Command(BackupsSystem.program, ["forget", try #require(catalog.backups.first).id])
        )
        _ = try await repository.run(repository.job(.tidy))
        #expect(try await repository.snapshots().map(\.tags) == [["volume/pages"]])
    }

    @Test func `a repository in a volume is left out of that volume's backup, also behind a link`() async throws {
        try FileManager.default.moveItem(atPath: repository.place, toPath: "\(volume)/repo[1]")
        try FileManager.default.createSymbolicLink(atPath: repository.place, withDestinationPath: "\(volume)/repo[1]")
        #expect(try await repository.run(save).status == 0)
        let files = try await repository.run(Command(BackupsSystem.program, ["ls", "latest"])).lines
        #expect(files.filter { $0.hasPrefix("/") } == ["/pages", "/pages/page", "/pages/repo[1]"])
    }

    @Test func `a dump that fails shows only its own error`() async throws {
        let result = try await repository.run(
            Repository.saving(item, "seq 100000; echo 'table is damaged' >&2; exit 2")
        )
        #expect(result.errors == "table is damaged\n")
    }

    @Test func `a dump that restic does not take shows restic's error`() async throws {
        try Data("another".utf8).write(to: URL(filePath: repository.access.password))
        let result = try await repository.run(Repository.saving(item, "seq 1000000; echo 'broken pipe' >&2"))
        #expect(result.errors.contains("wrong password"))
        #expect(!result.errors.contains("broken pipe"))
    }
}
