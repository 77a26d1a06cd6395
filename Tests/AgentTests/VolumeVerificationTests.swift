import DataStores
import Estate
import Foundation
import Hosts
import Planning
import Systems
import Testing

/// The scheduled restore test of a volume, with a real restic repository.
@Suite(.enabled(if: Repository.isPossible, "needs root and restic, which scripts/prepare installs"))
struct VolumeVerificationTests {
    @Test func `an empty backup passes the restore test, but one that cannot be listed fails it`() async throws {
        let repository = try Repository()
        defer { repository.remove() }
        try await repository.make()
        var config = VolumeConfig(engine: .directory)
        config.root = "\(repository.directory)/files"
        try HostFile.makeDirectory("\(config.root)/volumes/pages")
        let scripts = VolumeScripts(config: config)
        let item = BackupItem(.volume, "pages")
        #expect(try await repository.run(scripts.save(item, estate: "tern", host: "kestrel")).succeeded)

        let script = "mount -t tmpfs tmpfs /var/lib && mkdir /var/lib/trivet && \(repository.text(scripts.prove(item)))"
        let restoreTest = Command("unshare", ["--mount", "sh", "-c", script])
        #expect(try await repository.run(restoreTest).lines == ["the backup has no files"])

        try FileManager.default.removeItem(atPath: "\(repository.place)/index")
        #expect(try await !repository.run(restoreTest).succeeded)
    }
}
