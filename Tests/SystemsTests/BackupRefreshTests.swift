import Planning
import Systems
import Testing

struct BackupRefreshTests {
    private let volume = BackupItem(.volume, "site_pages")

    @Test func `a request refreshes only the kinds of its items`() {
        let refresh = BackupRefresh(query: nil, items: [volume, BackupItem(.postgresBase)])
        #expect(refresh.description == "pg,volume")
    }

    @Test func `a request without items refreshes everything`() {
        #expect(BackupRefresh(query: nil, items: []) == BackupRefresh.all)
    }

    @Test func `the kinds that a client names reach the hosts unchanged`() {
        let refreshes: [BackupRefresh] = [BackupRefresh([]), BackupRefresh([.dump, .users]), BackupRefresh.all]
        for refresh in refreshes { #expect(BackupRefresh(query: refresh.description, items: [volume]) == refresh) }
    }
}
