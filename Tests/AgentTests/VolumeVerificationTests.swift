import DataStores
import Engines
import Estate
import Foundation
import Hosts
import Planning
import Systems
import TestSupport
import Testing

/// Backups, restore tests and restores of a volume, with a real restic repository.
@Suite(.enabled(if: Repository.isPossible, "needs root and restic, which scripts/prepare installs"), .patientTimeouts)
final class VolumeVerificationTests: Sendable {
    private let item = BackupItem(.volume, "pages")
    private let repository: Repository
    private var volume: String { "\(repository.directory)/volumes/pages" }

    init() async throws {
        repository = try Repository()
        try await repository.make()
        try HostFile.makeDirectory(volume)
    }

    deinit { repository.remove() }

    @discardableResult
    private func inVolume(_ script: String) async throws -> [String] {
        try await Shell.check(Command("bash", ["-ec", #"cd "$0"; "# + script, volume])).lines
    }

    private func saveAfter(_ script: String) async throws -> Restic.Snapshot {
        try await inVolume(script)
        #expect(try await repository.record(.save(item)).problem == nil)
        return try #require(try await repository.snapshots().first)
    }

    @Test func `excluded paths are skipped, but an excluded directory itself is kept`() async throws {
        try await inVolume("mkdir old sub && touch old/.a sub/old 'b [1]'")
        #expect(try await repository.run(repository.job(.save(item), without: ["pages/old", "pages/b [1]"])).succeeded)
        let files = try await repository.run(Command(BackupsSystem.program, ["ls", "latest"])).lines
        #expect(files.filter { $0.hasPrefix("/pages/") } == ["/pages/old", "/pages/sub", "/pages/sub/old"])
    }

    @Test func `an empty backup passes the restore test, but one that cannot be listed fails it`() async throws {
        #expect(try await repository.record(.prove(item)).problem != nil)
        _ = try await saveAfter(":")
        let record = try await repository.record(.prove(item))
        #expect(record.problem == nil && record.words == "the backup has no files")

        try FileManager.default.removeItem(atPath: "\(repository.place)/index")
        #expect(try await repository.record(.prove(item)).problem != nil)
    }

    @Test func `the restore test handles any file name, and finds a file that differs without having been modified`()
        async throws
    {
        _ = try await saveAfter(
            #"for name in plain 'a [1]*.txt' 'back\slash' $'two\nlines' $'caf\xe9' '$HOME' ' space '; do echo one > "$name"; done"#
        )
        let intact = try await repository.record(.prove(item))
        #expect(intact.problem == nil)
        #expect(intact.words.hasSuffix("6 files restored, 6 identical to the current files"))

        try await inVolume("touch -r plain time && echo two > plain && touch -r time plain && echo longer > '$HOME'")
        let damaged = try await repository.record(.prove(item))
        #expect(damaged.status == BackupCommands.Status.differs)
        #expect(damaged.words.hasSuffix("./plain differs\n6 files restored, 4 identical to the current files"))
        #expect(!HostFile.exists("\(repository.directory)/var/lib/trivet/proof"))
    }

    @Test func `the restore test leaves out files that would fill the system disk`() async throws {
        _ = try await saveAfter("echo small > note && head -c 9000000 /dev/urandom > film")
        let test = repository.text(try repository.job(.prove(item)))
        let script = #"mkdir "$0" && mount -t tmpfs -o size=4m tmpfs "$0" && "# + test
        let result = try await repository.run(
            Command("unshare", ["--mount", "sh", "-c", script, "\(repository.directory)/var"])
        )
        let record = try Repository.record(of: .prove(item), output: result.output, status: result.status)
        #expect(result.succeeded && record.words.hasSuffix("\n1 files restored, 1 identical to the current files"))
    }

    @Test func `a file whose name looks like a pattern is restored, and no other`() async throws {
        let snapshot = try await saveAfter("mkdir '[id]' i && echo wanted > '[id]/page*' && echo other > i/page1")
        let restore = BackupRestore(item: item, snapshot: snapshot, into: "back", path: "[id]/page*")
        #expect(try await repository.record(.restore(restore)).problem == nil)
        #expect(try await inVolume("cat back") == ["wanted"])
    }

    @Test func `a volume is restored under a free name only, and never where its storage is not mounted`() async throws
    {
        let snapshot = try await saveAfter("echo then > page")
        let restore = BackupJob.restore(BackupRestore(item: item, snapshot: snapshot, into: "before"))
        #expect(try await repository.record(restore).problem == nil)
        try await inVolume("echo now >> ../before/page")
        #expect(try await repository.record(restore).status == BackupCommands.Status.present)
        #expect(try await inVolume("cat ../before/page; ls -A ../../.making") == ["then", "now"])

        let mountPoint = try ScratchDirectory()
        let ceph = VolumeConfig(engine: .ceph, root: mountPoint.path)
        let request = BackupJobRequest(
            restore,
            host: "a",
            settings: repository.settings,
            volumes: ceph,
            places: repository.places
        )
        #expect(
            try await repository.run(Repository.command(for: request)).output.contains("the volumes are not mounted")
        )
        #expect(try FileSystem.names(in: mountPoint.path).isEmpty)
    }
}
