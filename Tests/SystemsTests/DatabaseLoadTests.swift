import Planning
import Systems
import Testing

@Suite struct DatabaseLoadTests {
    @Test func `a source database is parsed from its URL`() throws {
        let plain = try DatabaseSource("mysql://forum@old.example/forum")
        #expect(plain.port == 3306)
        #expect(plain.security == .offered)
        #expect("\(plain)" == "forum on old.example")
        let full = try DatabaseSource("mariadb://a%40b@192.0.2.7:3307/shop?tls=verified")
        #expect(full.user == "a@b")
        #expect(full.host == "192.0.2.7")
        #expect(full.port == 3307)
        #expect(full.security == .verified)
    }

    @Test(arguments: [
        "forum.sql", "mysql://old.example/forum", "mysql://forum@old.example", "mysql://forum@old.example/",
        "mysql://forum:word@old.example/forum", "mysql://forum@old.example/forum?tls=perhaps",
        "mysql://forum@old.example/--all-databases", "http://forum@old.example/forum",
    ])
    func `a malformed database URL or one with a password is refused`(text: String) {
        #expect(throws: Failure.self) { try DatabaseSource(text) }
    }

    @Test func `progress shows the remaining time if the total size is known`() {
        #expect(
            LoadProgress(bytes: 30 << 20, total: 90 << 20, seconds: 10).text
                == "30 MiB of 90 MiB, 3 MiB a second, 20 s left"
        )
        #expect(LoadProgress(bytes: 30 << 20, seconds: 10).text == "30 MiB, 3 MiB a second")
        #expect(LoadProgress(bytes: 0, total: 90 << 20, seconds: 0).text == "0 B of 90 MiB")
        #expect(LoadProgress(bytes: 90, total: 90, seconds: 12).line(for: "loading") == "loading: 12 s so far")
        #expect(LoadProgress.copied("1073741824 bytes (1.1 GB, 1.0 GiB) copied, 4 s, 268 MB/s") == 1 << 30)
        #expect(LoadProgress.copied("0+12 records in") == nil)
    }

    @Test(arguments: [("a.sql", DatabaseLoad.Form.plain), ("a.sql.gz", .gzip), ("a.zst", .zstd), ("gz", .plain)])
    func `the file extension determines the compression`(file: String, form: DatabaseLoad.Form) {
        #expect(DatabaseLoad.Form(file: file) == form)
    }
}
