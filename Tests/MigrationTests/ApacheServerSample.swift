import Estate
import Testing

@testable import Migration

/// The inventory of a Debian 12 server whose Apache serves `a.example` from `/var/www/a`.
struct ApacheServerSample {
    static let neighbour = host("b", "DocumentRoot /var/www/b")
    /// PHP code that logs in to the database `notes`.
    static let login = "<?php new mysqli('localhost', 'notes', '123456', 'notes');"

    var old = OldServer(found: [
        "host": ["release": "debian:bookworm", "zone": "Europe/Berlin"],
        "directory": ["/var/www/a": "8 2", "/var/www/b": "8 2"],
    ])

    init(root: String = "/var/www/a", site: String = "", global: String = "") {
        self["web", "apache"] = Self.host("a", "DocumentRoot \(root)\n\(site)") + global
        addDirectories(root)
    }

    static func host(_ name: String, _ body: String, at address: String = "*:80") -> String {
        "\n<VirtualHost \(address)>\nServerName \(name).example\n\(body)\n</VirtualHost>\n"
    }

    subscript(kind: String, name: String) -> String? {
        get { old.found[kind]?[name] }
        set { old.found[kind, default: [:]][name] = newValue }
    }

    mutating func addDirectories(_ paths: String...) {
        for path in paths { self["directory", path] = "8 2" }
    }

    mutating func addDatabase() {
        self["sql", "all"] = "notes\tsize\t\t100\nnotes\tuser\tnotes@%\t*6BB4837EB74329105EE4568DDA7DC67ED2CA2AD9"
    }

    /// Converts a site, and checks that its stack is valid.
    func application(_ name: String = "a") throws -> Application {
        let estate = try #require(EstateReader.read(AdoptionTests.text, file: "").value)
        let found: OldSite? = OldSite.all(of: old).first { $0.names[0] == "\(name).example" }
        let site = try #require(found)
        let application = Application(name, sites: [site], of: old, in: estate)
        let problems: [String] = application.read(in: estate).faults.map(\.problem)
        #expect(problems == [])
        return application
    }

    /// Adopts the whole server, and checks that every application was added.
    func adoption(into text: String = AdoptionTests.text) throws -> Adoption {
        let estate = try #require(EstateReader.read(text, file: "").value)
        let adoption = Adoption(
            old,
            login: "root@old",
            estate: estate,
            text: text,
            source: FileSource([:]),
            secrets: [:]
        )
        #expect(adoption.entries.flatMap(\.obstacles) == [])
        return adoption
    }
}

extension Application {
    var copiedPaths: [String] { plan.folders.map(\.path) }
    var decisionNames: [String] { plan.openDecisions.map(\.name) }
    var decisionTexts: String { plan.openDecisions.map(\.text).joined(separator: "\n") }

    subscript(file name: String) -> String { files[name] ?? "" }
}

extension Adoption {
    var decisionTexts: String { entries.flatMap(\.decisions).joined(separator: "\n") }

    subscript(file name: String) -> String { files["stacks/a/\(name)"] ?? "" }
}
