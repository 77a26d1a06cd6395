import Estate
import FoundationEssentials
import Hosts
import Planning
import Platform
import TestSupport
import Testing

@testable import Systems

/// Checks that `examples/reference` does what its README says.
@Suite struct ReferenceEstateTests {
    private static func path(_ name: String) -> String { "\(Project.root)/examples/reference/\(name)" }

    private let checked: CheckResult
    private let estate: Estate

    init() throws {
        var source = FileSource { HostFile.read(Self.path($0)) }
        source.isDirectory = { FileSystem.isDirectory(Self.path($0)) }
        source.list = { try FileSystem.names(in: Self.path($0)) }
        source.generate = { estate, files, places in
            GrafanaFiles.generate(for: estate, files: files, places: places, names: files.list)
        }
        let text = HostFile.text(Self.path("trivet.yaml")) ?? ""
        let result = EstateCheck.check(estateText: text, file: "trivet.yaml", files: source, secretNames: nil)
        let parsed: Estate = try #require(result.estate, "\(result.faults)")
        checked = result
        estate = parsed
    }

    /// Returns the first host's files in the blueprint by path. The key `firewall` holds its ruleset.
    private func hostFiles() -> [String: String] {
        var design = Fixtures.design(estate)
        design.stacks = checked.stacks
        var files: [String: String] = [:]
        for case .hosts(let items) in AllSystems.blueprint(design).stages {
            for item in items["kestrel"] ?? [] {
                if case .file(let file) = item.resource { files[file.path] = file.content.shown }
                if case .firewall(let firewall) = item.resource { files["firewall"] = firewall.ruleset }
            }
        }
        return files
    }

    private func updates(of stack: String) throws -> StackUpdates {
        let text = hostFiles()["\(ImageUpdatesSystem.directory)/\(stack).json"] ?? ""
        return try JSONDecoder().decode(StackUpdates.self, from: Data(text.utf8))
    }

    @Test func `the estate has no errors or warnings, and its guide names every secret`() {
        let warnings: [Note] = checked.notes.filter { $0.level == .warning }
        #expect(checked.faults == [])
        #expect(warnings == [])
        let guide = HostFile.text("\(Project.root)/examples/reference/README.md") ?? ""
        for use in checked.secretUses { #expect(guide.contains("trivet secret set \(use.name)")) }
    }

    @Test func `the site follows each push and is judged by its pages, while the forum waits for approval`() throws {
        let site = try updates(of: "site")
        let watched: [String] = (site.watches ?? []).compactMap { $0.watch }
        #expect(site.own == ["migrate", "web"])
        #expect(site.applied(to: "web").policy == .auto)
        #expect(site.databases == ["site"])
        #expect(watched == ["front page", "forecast list"])
        let forum = try updates(of: "forum").applied(to: "web")
        #expect(forum.policy == .notify)
        #expect(try updates(of: "forum").items.contains(BackupItem(.postgres, "forum")))
        #expect(forum.rule.range(of: "web") == TagRange("x"))
    }

    @Test func `uploads arrive only through the tunnel, and seven hours without one are critical`() throws {
        let rules: String = hostFiles()["firewall"] ?? ""
        let chains = rules.split(separator: "chain connector")
        try #require(chains.count == 2)
        #expect(!chains[0].contains("2222"))
        #expect(chains[1].contains("2222"))
        #expect(estate.network.open.isEmpty)
        let watch: Watch? = estate.monitoring?.watches.first { $0.name == "forecast upload" }
        let expected = Watch.Check.freshness(.file(volume: "site_incoming", path: "weather/*.csv"), within: 25200)
        #expect(watch?.check == expected)
        #expect(watch?.severity == Watch.Severity.critical)
    }

    @Test func `the stacks' databases have exclusive volumes and are dumped`() {
        var dumped: [String] = []
        var shared: [String] = []
        for stack in checked.stacks {
            for service in stack.services where DumpEngine(image: service.image) != .off {
                dumped.append("\(stack.name)_\(service.name)")
            }
            for volume in stack.volumes where !volume.exclusive { shared.append(volume.name) }
        }
        #expect(estate.storage.engine == .ceph)
        #expect(dumped == ["diary_db"])
        #expect(shared == ["site_archive", "site_incoming"])
        let backup = BackupSettings(text: hostFiles()[BackupsSystem.settings] ?? "")
        #expect(backup?.without == ["forum_shared/backups"])
    }

    @Test func `the stacks carry the trusted proxies, the host key and the dashboard`() throws {
        let range = try #require(estate.network.privateRange)
        let expected: [(String, String)] = [
            ("site", "RemoteIPInternalProxy \(range) \(Network.dockerBridges)"), ("site", "secret-sftp-host-key\n"),
            ("forum", "set_real_ip_from \(range);\nset_real_ip_from \(Network.dockerBridges);"),
            ("grafana", "discourse_page_views"),
        ]
        for (name, words) in expected {
            let stack: Stack? = checked.stacks.first { $0.name == name }
            let contents: [String] = (stack?.attachments ?? []).map { $0.content.reveal() }
            let text: String = contents.joined()
            #expect(text.contains(words), "\(name)")
        }
    }

    @Test(.enabled(if: Tool.isThere, "scripts/test fetches promtool"))
    func `promtool accepts the hosts' rules, and the forum's alert fires`() async throws {
        let rules: String = hostFiles()[CustomRules.source] ?? ""
        let scratch = try ScratchDirectory(["rules.yml": rules])
        try await Tool.run("promtool", "check", "rules", scratch["rules.yml"])
        for name in ["ForumErrors", "forum jobs"] { #expect(scratch.text("rules.yml")?.contains(name) == true) }
        try await Tool.run("promtool", "test", "rules", Self.path("rules/tests/forum.yml"))
    }
}
