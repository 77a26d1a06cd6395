import Hosts
import Import
import Planning
import TestSupport
import Testing

@testable import Migration

@Suite(.patientTimeouts) struct SiteInventoryTests {
    static let tools = "\(Project.root)/.build/tools/usr"

    @Test func `the inventory finds links, password files and settings outside a root`() async throws {
        let files = try ScratchDirectory([
            "club/wp-config.php": "<?php", "club/my site/wp-load.php": "", "photos/a": "", "old/b": "", "users": "a:b",
        ])
        try files.write(["club/my site/.htaccess": "AuthUserFile \(files["users"])\r\n"])
        try files.link("club/my site/photos", to: "../../photos")
        try files.link("club/my site/inside", to: "wp-load.php")
        try files.link("photos/old", to: files["old"])
        try files.link("old/loop", to: "../photos")
        let root = files["club/my site"]
        let script = MovePlan.reading("apache_paths | site_paths; tell end '' < /dev/null")
        let result = try await Shell.run(Command("sh", ["-c", script], input: "  DocumentRoot \"\(root)/\"\n"))
        let old = try #require(OldServer(result.output))
        #expect(old.facts(.link, about: root).map(\.value) == [files["photos"]])
        #expect(old.facts(.parent, about: root).map(\.value) == [files["club"]])
        #expect(old.files[files["club/wp-config.php"]] == "<?php")
        #expect(old.files[files["users"]] == "a:b")
        #expect(old.size(of: files["old"])?.files == 3)
    }

    @Test(.enabled(if: HostFile.exists("\(SiteInventoryTests.tools)/sbin/apache2")))
    func `the dump of a real Apache is read with its includes, variables and empty sections`() async throws {
        let modules: [String] = ["mpm_prefork", "authz_core", "info"].map {
            "LoadModule \($0)_module \(Self.tools)/lib/apache2/modules/mod_\($0).so\n"
        }
        let main = """
            ServerName localhost
            ErrorLog /dev/null
            Define ROOT /tmp
            <Directory /empty>
            </Directory>
            <VirtualHost *:80>
            ServerName a.example
            DocumentRoot ${ROOT}
            Include rules
            </VirtualHost>

            """
        let rules = "<Location /a>\n<RequireAll>\nRequire all denied\n</RequireAll>\n</Location>\n"
        let files = try ScratchDirectory(["conf": modules.joined() + main, "rules": rules])
        let libraries = "LD_LIBRARY_PATH=\(Self.tools)/lib/x86_64-linux-gnu:\(Self.tools)/lib/aarch64-linux-gnu"
        let words = [libraries, "\(Self.tools)/sbin/apache2", "-d", files.path, "-f", "conf", "-t", "-DDUMP_CONFIG"]
        let dump = try await Shell.run(Command("env", words)).output
        let site = try #require(ApacheSite.all(of: OldServer(found: ["web": ["apache": dump]])).first)
        let location = try #require(site.main.directives.last)
        #expect(site.main.root == "/tmp")
        #expect(location.file == files["rules"])
        #expect(location.lines.dropFirst().first == "    <RequireAll>")
        #expect(site.restricts)
    }
}
