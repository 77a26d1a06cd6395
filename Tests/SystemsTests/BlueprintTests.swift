@testable import Estate
import FoundationEssentials
import Planning
import Platform

import Testing

@testable import Systems

/// Each `Golden/NAME.yaml` is an estate; `NAME.expected` is all that hosts get for it. A new case is a new file.
/// `RECORD=1 swift test` writes what comes out.
@Suite struct BlueprintTests {
    static let folder = #filePath.split(separator: "/").dropLast().reduce("") { "\($0)/\($1)" } + "/Golden"
    static let cases = {
        let files = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        let names = files.filter { $0.hasSuffix(".yaml") }
        precondition(!names.isEmpty, "no golden files in \(folder)")
        return names.map { String($0.dropLast(5)) }.sorted()
    }()

    @Test(arguments: cases)
    func `an estate's blueprint matches the golden file`(name: String) throws {
        let text = try String(contentsOfFile: "\(Self.folder)/\(name).yaml", encoding: .utf8)
        let reading = EstateReader.read(text, file: "\(name).yaml")
        let estate = try #require(reading.value, "\(reading.faults)")
        let rendered = BlueprintText.render(AllSystems.blueprint(Fixtures.design(estate)))
        let path = "\(Self.folder)/\(name).expected"
        if ProcessInfo.processInfo.environment["RECORD"] != nil {
            try Data(rendered.utf8).write(to: URL(filePath: path))
        }
        let expected = try String(contentsOfFile: path, encoding: .utf8)
        #expect(rendered == expected)
    }

    @Test func `the same design gives the same blueprint`() throws {
        let estate = Fixtures.estate(hosts: 3)
        let texts = [1, 2].map { _ in BlueprintText.render(AllSystems.blueprint(Fixtures.design(estate))) }
        #expect(texts[0] == texts[1])
    }

    @Test func `deploying one stack adds its volumes to a host's configuration and removes none`() throws {
        var design = Fixtures.design(Fixtures.estate(hosts: 3))
        design.stacks = [
            Stack(
                name: "site",
                text: SealedText(""),
                volumes: [DeployableVolume(name: "site_pages", quota: 5)]
            )
        ]
        let known = VolumeConfig(
            engine: .directory,
            keepRemovedDays: 3,
            volumes: ["forum_data": .init(exclusive: false)]
        )
        design.observed.volumeConfigs = ["a": known]
        var wanted = known
        wanted.volumes["site_pages"] = .init(quota: 5)
        let hosts = design.estate.hosts
        let file = Resource.file(File(VolumeConfig.path, SealedText(wanted.text)))
        #expect(VolumesSystem.resources(for: hosts[0], in: design).contains(file))
        // Of a host that does not say what it knows nothing is overwritten.
        #expect(!VolumesSystem.resources(for: hosts[1], in: design).contains { $0.id == VolumeDriver.configFile })
        let all = AllSystems.blueprint(design).stages.flatMap { stage in
            if case .hosts(let items) = stage { items["a"] ?? [] } else { [Item]() }
        }
        #expect(
            all.map(\.resource.id).filter { !$0.name.hasPrefix("/etc/trivet/updates") } == [VolumeDriver.configFile]
        )
    }

    @Test(arguments: [("trixie", 1450, true), ("trixie", 1500, false), ("bookworm", 1450, false)])
    func `overlay networks use the smallest MTU of the private network`(
        release: String,
        mtu: Int,
        isSaid: Bool
    )
        throws
    {
        let estate = Fixtures.estate(hosts: 3)
        var design = Fixtures.design(estate)
        design.facts["a"]?.release = release
        design.facts["b"]?.interfaces = [.init(name: "eth0", addresses: [estate.hosts[1].address], mtu: mtu)]
        let files = SwarmSystem.resources(for: estate.hosts[0], in: design).compactMap { resource in
            if case .file(let file) = resource, file.path.hasSuffix("daemon.json") { file } else { nil }
        }
        let text = try #require(files.first).content.reveal()
        #expect(text.contains(#""com.docker.network.driver.mtu": "1450""#) == isSaid)
        struct Settings: Decodable {
            enum CodingKeys: String, CodingKey { case driver = "log-driver" }
            var driver: String
        }
        #expect(try JSONDecoder().decode(Settings.self, from: Data(text.utf8)).driver == "local")
    }

    @Test(arguments: [("trixie", true), ("bookworm", false)])
    func `a mount has only options that the release's ceph-fuse knows`(release: String, hasThreads: Bool) throws {
        var estate = Fixtures.estate(hosts: 3)
        estate.storage.engine = .ceph
        var design = Fixtures.design(estate)
        design.facts["a"]?.release = release
        let mounts = VolumesSystem.resources(for: estate.hosts[0], in: design).compactMap { resource in
            if case .mount(let mount) = resource { mount } else { nil }
        }
        #expect(mounts.map { $0.text.contains("max_threads") } == [hasThreads])
    }

    @Test func `an unreachable host gets no resources`() {
        let estate = Fixtures.estate(hosts: 3)
        var design = Fixtures.design(estate)
        design.facts["b"] = nil
        guard case .hosts(let items) = AllSystems.blueprint(design).stages[0] else {
            Issue.record("the first stage is not the hosts'")
            return
        }
        #expect(items.keys.sorted() == ["a", "c"])
    }

    @Test func `the registry opens to builders that the estate names, and to containers only when it says so`() {
        var estate = Fixtures.estate(hosts: 3)
        func rules() -> [String] {
            let resources = FirewallSystem.resources(for: estate.hosts[0], in: Fixtures.design(estate))
            let texts = resources.compactMap { if case .firewall(let firewall) = $0 { firewall.ruleset } else { nil } }
            return texts.joined().split(separator: "\n").filter { $0.contains("5000") }.map { $0.filter { $0 != "\t" } }
        }
        #expect(rules().isEmpty)
        estate.registry?.builders = [AddressRange("10.0.0.50")].compactMap(\.self)
        let bridges = #"{ "docker0", "docker_gwbridge", "br-*" }"#
        #expect(rules() == ["iifname != \(bridges) ip saddr { 10.0.0.50 } tcp dport 5000 accept"])
        estate.registry = OwnRegistry(takesFromContainers: true)
        #expect(
            rules() == [
                "iifname \(bridges) tcp dport { 80, 5000 } accept", "ip daddr @hosts tcp dport != { 80, 5000 } drop",
            ]
        )
    }

    @Test(arguments: [
        ("198.51.100.7", ["198.51.100.7"], true), ("198.51.100.8", ["198.51.100.7"], false),
        ("198.51.100.8", ["198.51.100.0/24"], true), ("10.0.0.2", [], true), ("203.0.113.9", [], false),
    ])
    func `a firewall that would lock the operator out is an obstacle`(client: String, admin: [String], allowed: Bool) {
        var estate = Fixtures.estate(hosts: 3)
        estate.network.admin = admin.compactMap { AddressRange($0) }
        var facts = Fixtures.facts(estate.hosts[0])
        facts.client = client
        let obstacle = FirewallSystem.obstacle(for: estate.hosts[0], of: estate, facts: facts)
        #expect((obstacle == nil) == allowed)
        if !allowed { #expect(obstacle?.next?.contains(client) ?? false) }
    }

    @Test(
        arguments: [
            ("eth0", "eth1", nil), ("br0", "bridge0", nil),
            ("br-lan", "eth1", "the private network's interface is named br-lan"),
            ("eth0", "br-wan", "the default route's interface is named br-wan"),
            ("eth0", "docker1", "the default route's interface is named docker1"),
        ] as [(String, String, String?)]
    )
    func `a network interface that is named like Docker's own is refused`(
        inside: String,
        outward: String,
        words: String?
    ) {
        let estate = Fixtures.estate(hosts: 3)
        var facts = Fixtures.facts(estate.hosts[0])
        facts.interfaces[0].name = inside
        facts.outward = [outward]
        let obstacle = FirewallSystem.obstacle(for: estate.hosts[0], of: estate, facts: facts)
        if let words { #expect(obstacle?.what.hasPrefix(words) == true) } else { #expect(obstacle == nil) }
    }
}

enum Fixtures {
    static func estate(hosts count: Int) -> Estate {
        let hosts = ["a", "b", "c", "d", "e", "f", "g", "h"].prefix(count).enumerated().map { index, name in
            Host(name: name, ssh: .remote(user: "root", host: name, port: nil), address: "10.0.0.\(index + 1)")
        }
        return Estate(name: "test", hosts: hosts, network: Network(privateRange: AddressRange("10.0.0.0/24")))
    }

    static func facts(_ host: Host) -> Facts {
        Facts(
            hostname: host.name,
            interfaces: [
                Facts.Interface(name: "eth0", addresses: [host.address]),
                Facts.Interface(name: "eth1", addresses: ["203.0.113.1"]),
            ]
        )
    }

    static func design(_ estate: Estate) -> Design {
        let issued = Certificates.Issued(
            note: "authority=test",
            until: 0,
            chain: "CHAIN\n",
            key: SealedText(secret: "key", Secret("hidden"))
        )
        let all = Dictionary(uniqueKeysWithValues: AllSystems.names.map { ($0, issued) })
        return Design(
            estate: estate,
            facts: Dictionary(uniqueKeysWithValues: estate.hosts.map { ($0.name, facts($0)) }),
            stacks: [],
            certificates: Certificates(
                identity: "2f1f5c0e-8f5a-4f0b-9c56-0d2f3a7c1b11",
                authority: "AUTHORITY\n",
                hosts: Dictionary(uniqueKeysWithValues: estate.hosts.map { ($0.name, all) }),
                uploads: SealedText(secret: "uploads", Secret("hidden")),
                watch: Secret("hidden")
            )
        )
    }
}

/// A blueprint as a golden file shows it; secrets stay hidden there too.
enum BlueprintText {
    static func render(_ blueprint: Blueprint) -> String {
        blueprint.stages.enumerated().map { index, stage in
            switch stage {
            case .hosts(let all):
                all.sorted { $0.key < $1.key }.map { host, items in
                    "== stage \(index): \(host)\n" + items.map(line).joined()
                }.joined()
            case .step(let system, let step): "== stage \(index): \(system) forms \(step.subject)\n" + goal(of: step)
            case .estate(let items): "== stage \(index): the estate\n" + items.map(line).joined()
            }
        }.joined()
    }

    private static func goal(of step: any ClusterStep) -> String {
        switch step {
        case let step as CephStep: ceph(step.goal)
        case let step as SwarmStep:
            step.goal.members.map { "\($0.host) \($0.address) \($0.manager ? "manager" : "worker")\n" }.joined()
        case let step as DatabaseStep: database(step.goal)
        case is PrivateNetworkCheck: "tests the paths to new hosts\n"
        case let step as NodeLabels:
            step.hosts.flatMap { host in host.labels.map { "\(host.name) \($0): \($1)\n" }.sorted() }.joined()
        default: "unknown\n"
        }
    }

    private static func database(_ goal: DatabaseGoal) -> String {
        goal.cluster.members.map { "\($0.host) \($0.address)\n" }.joined()
            + goal.databases.map { "database \($0)\n" }.joined()
            + goal.accounts.map { account in
                let grants = account.grants.map { " \($0.mayWrite ? "writes" : "reads") \($0.database)" }
                return "account \(account.name)@\(account.place)\(grants.joined())\n"
            }.joined()
    }

    private static func ceph(_ goal: CephGoal) -> String {
        let members = goal.members.map { member in
            let roles = (member.isMonitor ? " monitor" : "") + (member.isServer ? " server" : "")
            return "\(member.host) \(member.address)\(roles) \(member.disks.joined(separator: " "))\n"
        }
        return members.joined() + "fsid \(goal.fsid)\n"
            + goal.pools.map { "pool \($0.name) \($0.placementGroups)\n" }.joined()
    }

    private static func line(_ item: Item) -> String {
        var text = "\(item.system): \(item.resource.id)\n"
        switch item.resource {
        case .file(let file): text += indented(file.content.shown) + "    -- \(file.mode) \(file.owner):\(file.group)\n"
        case .block(let block): text += indented(block.text)
        case .firewall(let firewall): text += indented(firewall.ruleset)
        case .mount(let mount): text += "    \(mount.type)\n" + indented(mount.text)
        case .packages(let packages): text += "    \(packages.packages.joined(separator: " "))\n"
        case .sysctl(let sysctl): text += indented(sysctl.text)
        case .user(let user): text += user.id.map { "    number \($0)\n" } ?? ""
        case .unit(let unit):
            text += unit.watches.map { "    watches \($0)\n" }.joined()
            text += unit.reloads.map { "    reloads \($0)\n" }.joined()
        default: break
        }
        return text
    }

    private static func indented(_ text: String) -> String {
        text.split(separator: "\n", omittingEmptySubsequences: false).dropLast(text.hasSuffix("\n") ? 1 : 0)
            .map { "    | \($0)\n" }.joined()
    }
}
