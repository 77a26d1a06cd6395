import Hosts
import Planning
import TestSupport
import Testing

@testable import Migration

@Suite(.patientTimeouts) struct SiteImageTests {
    private static func sample(release: String = "bookworm", phpOrigin: String = "Debian") -> ApacheServerSample {
        var sample = ApacheServerSample(global: ApacheServerSample.neighbour)
        sample["host", "release"] = "debian:\(release)"
        sample["web", "packages"] = "apache2\nlibapache2-mod-php8.2\nlibdbi-perl\nphpmyadmin\nphp-x;reboot"
        sample["web", "origins"] = "libapache2-mod-php8.2 \(phpOrigin)"
        sample["web", "modules"] = "php_module /usr/lib/apache2/modules/libphp8.2.so libapache2-mod-php8.2"
        return sample
    }

    @Test func `all sites share one image with the old modules, Perl libraries and time zone`() throws {
        let site = try Self.sample().application()
        let dockerfile = site[file: "Dockerfile"]
        #expect(dockerfile.contains("libdbi-perl"))
        #expect(dockerfile.contains("/usr/share/zoneinfo/Europe/Berlin /etc/localtime"))
        #expect(!dockerfile.contains("phpmyadmin"))
        #expect(!dockerfile.contains("reboot"))
        #expect(site[file: "apache2.conf"].hasPrefix("LoadModule php_module "))
        #expect(try Self.sample().application("b")[file: "Dockerfile"] == dockerfile)
    }

    @Test func `the upload limit of PHP moves with the site`() throws {
        var sample = Self.sample()
        sample["php-ini", "8.2/apache2"] = "[PHP]\nupload_max_filesize = 64M"
        let site = try sample.application()
        #expect(site[file: "php-8.2-apache2.ini"].hasSuffix("upload_max_filesize = 64M\n"))
        #expect(site[file: "compose.yaml"].contains(":/etc/php/8.2/apache2/php.ini:ro"))
    }

    @Test(arguments: [("buster", "buster/updates"), ("bullseye", "bullseye-security")])
    func `a release whose support has ended is built from snapshots`(release: String, suite: String) async throws {
        let dockerfile = try Self.sample(release: release).application()[file: "Dockerfile"]
        let script = try #require(dockerfile.split(separator: "'").first { $0.hasPrefix("s,^# deb") })
        let sources = """
            # deb http://archive.example/debian/20200101T000000Z \(release) main
            deb http://mirror.example/debian \(release) main
            # deb http://archive.example/debian-security/20200101T000000Z \(suite) main

            """
        let lines = try await Shell.check(Command("sed", ["-nE", String(script)], input: sources)).lines
        #expect(lines.map { $0.hasPrefix("deb [check-valid-until=no] http://archive.example/") } == [true, true])
        #expect(lines.last?.hasSuffix("Z \(suite) main") == true)
        #expect(!lines.joined().contains("20200101"))
    }

    @Test func `the PHP of Sury comes from that repository, and is refused for an ended release`() throws {
        let current = try Self.sample(phpOrigin: "deb.sury.org").application()
        #expect(current[file: "Dockerfile"].contains("https://packages.sury.org/php/ bookworm main"))
        #expect(current.obstacles == [])
        let ended = try Self.sample(release: "buster", phpOrigin: "deb.sury.org").application()
        #expect(ended.obstacles.joined().contains("libapache2-mod-php8.2, but Sury's repository"))
    }

    @Test func `a library that no repository has is a decision, and does not break the build`() throws {
        var sample = Self.sample()
        sample["web", "origins"] = "libdbi-perl local"
        sample["web", "unpackaged"] = "/usr/local/lib/ioncube.so"
        let site = try sample.application()
        #expect(!site[file: "Dockerfile"].contains("libdbi-perl"))
        #expect(site.decisionTexts.contains("libdbi-perl, /usr/local/lib/ioncube.so"))
    }

    @Test func `the account of a site keeps its IDs`() throws {
        var sample = ApacheServerSample(site: "AssignUserID anna anna")
        sample["host", "users"] = "anna:1001:1002\nbert:1003:1003"
        sample["host", "groups"] = "anna:1002:\nbert:1003:"
        let dockerfile = try sample.application()[file: "Dockerfile"]
        #expect(dockerfile.contains("groupmod -o -g 1002 anna) \\\n    && (useradd -o -u 1001 -g 1002 anna"))
        #expect(!dockerfile.contains("bert"))
    }
}
