import Hosts
import Planning
import TestSupport
import Testing

@testable import Migration

@Suite(.patientTimeouts) struct SiteProtectionTests {
    /// Converts a site from the inventory of real files.
    private static func site(at root: String) async throws -> Application {
        // Only root can switch users, so any other user tests its own access.
        let calls = """
            if [ "$(id -u)" != 0 ]; then chroot() { shift 2; "$@"; }; fi
            site_paths; tell end '' < /dev/null
            """
        let result = try await Shell.run(Command("sh", ["-c", MovePlan.reading(calls)], input: root + "\n"))
        let inventory = try #require(OldServer(result.output))
        var sample = ApacheServerSample(root: root.replacing("/tmp/", with: "/srv/"))
        // Nothing in /tmp is carried over, so the files pose as those of /srv.
        for (kind, records) in inventory.found {
            for (name, text) in records {
                sample[kind, name.replacing("/tmp/", with: "/srv/")] = text.replacing("/tmp/", with: "/srv/")
            }
        }
        return try sample.application()
    }

    @Test func `the rules above a root move with their password file`() async throws {
        let files = try ScratchDirectory(["www/home/site/index.html": "a", "users": "member:hash\n"])
        try files.write(["www/.htaccess": "AuthUserFile \(files["users"])\nRequire valid-user\n"])
        let site = try await Self.site(at: files["www/home/site"])
        #expect(site[file: "compose.yaml"].contains("/www/.htaccess:ro"))
        #expect(site[file: "compose.yaml"].contains("/users:ro"))
        withExtendedLifetime(files) {}
    }

    @Test func `a linked file that the site may not read stays on the old server`() async throws {
        let files = try ScratchDirectory()
        try files.write(["private": "not for visitors"], mode: "0200")
        try files.link("home/site/link", to: files["private"])
        let site = try await Self.site(at: files["home/site"])
        #expect(site.secrets.isEmpty)
        #expect(site.decisionTexts.contains("may not follow the link"))
        withExtendedLifetime(files) {}
    }

    @Test func `the rehearsal requests the links that leave a site of nginx`() throws {
        var sample = ApacheServerSample()
        sample.addDirectories("/var/www/wiki", "/srv/photos")
        sample["web", "nginx"] = NginxSiteTests.dump("root /var/www/wiki;")
        sample["path", "/var/www/wiki"] = "link\t/srv/photos\t/var/www/wiki/photos"
        let site = try sample.application("wiki")
        #expect(site.plan.checkedPaths == ["/photos"])
    }

    @Test(arguments: [
        "SetEnvIf X-Api-Key hush allowed", "RewriteCond %{QUERY_STRING} !token=hush",
        "<If \"%{HTTP:Authorization} != 'Bearer hush'\">\nRequire all denied\n</If>",
        "<Location />\nRequire expr %{HTTP:X-Secret} == 'hush'\n</Location>",
    ])
    func `a token in an Apache condition becomes a secret`(rule: String) throws {
        let site = try ApacheServerSample(site: rule).application()
        #expect(!site.files.values.joined().contains("hush"))
        #expect(site.secrets.count == 1)
    }
}
