import Planning
import Systems
import Testing

@testable import Operations

struct UnsavedDataTests {
    @Test func `the backup of one stack names its links and templates that are not saved, and no other stack's`() {
        let own: [String] = [
            "/srv/wiki/db on kestrel is not backed up, because a symbolic link leads out of /srv/wiki",
            "/data/{{.Task.Slot}} is not backed up, because its name has a secret or a template",
        ]
        var host = HostBackups(host: "kestrel")
        host.unsaved = own + ["/srv/wikipedia on kestrel is not backed up, because it is in a loop of symbolic links"]
        let items: [BackupItem] = [BackupItem(hostData: "/srv/wiki"), BackupItem(hostData: "/data/{{.Task.Slot}}")]
        let found: [String] = BackupClient.unsaved(of: items, EstateBackups(hosts: [host]))
        #expect(found == own)
    }
}
