import EngineTypes
import Estate
import Foundation
import Planning
import TestSupport
import Testing

@testable import Platform
@testable import Systems

@Suite struct `The growth of an estate` {
    /// Three hosts with Ceph and Galera, of which only the first has been set up.
    private func design(swarmAt address: String? = nil, hosts: Int = 3) throws -> Design {
        let lines = zip(["a", "b", "c"], 2...).prefix(hosts).map {
            "  \($0): { ssh: root@\($0).invalid, address: 10.0.0.\($1), disks: [{ file: 10G }] }\n"
        }
        let text = "estate: tern\nnetwork: { private: 10.0.0.0/24 }\ndatabase: {}\nhosts:\n" + lines.joined()
        var design = Fixtures.design(try #require(EstateReader.read(text, file: "trivet.yaml").value))
        let settings = #"{"estate":"tern","host":"a","address":"\#(address ?? "10.0.0.2")","peers":[]}"#
        design.facts["a"]?.identity = try JSONDecoder().decode(Facts.Identity.self, from: Data(settings.utf8))
        design.facts["a"]?.swarmAddress = address ?? "10.0.0.2"
        design.facts["a"]?.storageEngine = .directory
        return design
    }

    private func files(_ volumes: [String: String?] = [:], gigabytes: Int = 0) -> LocalFiles {
        var files = LocalFiles()
        files.diskBytes = 10 << 30
        files.total.bytes = gigabytes << 30
        for (name, digest) in volumes {
            files.volumes[name] = LocalFiles.Volume(isEmpty: digest == nil)
            files.volumes[name]?.digest = digest
        }
        return files
    }

    private func plan(_ design: Design, _ files: [LocalFiles], services: [String] = []) throws -> Plan {
        var plan = Plan(estate: "tern", steps: [])
        let all = EstateFiles(zip(["a", "b", "c"], files).map { ($0, $1) })
        let decoded = try services.map { try JSONDecoder().decode(Docker.Service.self, from: Data($0.utf8)) }
        GrowthForecast(try #require(Growth(design)), files: all, services: decoded).complete(&plan)
        return plan
    }

    @Test func `begins with the address only if the Swarm has another one`() throws {
        #expect(Growth(try design(swarmAt: "127.0.0.1"))?.record.stage == .address)
        #expect(Growth(try design())?.record == GrowthRecord(stage: .preparation, formerHosts: ["a"]))
        #expect(Growth(try design(swarmAt: "127.0.0.1", hosts: 2))?.movesVolumes == false)
    }

    @Test func `is not needed for a second host, a single one, a new estate or one that has Ceph`() throws {
        #expect(Growth(try design(hosts: 2)) == nil)
        #expect(Growth(try design(swarmAt: "127.0.0.1", hosts: 1)) == nil)
        var other = try design()
        other.facts["b"]?.storageEngine = .ceph
        #expect(Growth(other) != nil, "a host outside the Swarm has only been prepared")
        let identity = other.facts["a"]?.identity
        other.facts["b"]?.identity = identity
        other.facts["b"]?.swarmAddress = "10.0.0.3"
        #expect(Growth(other) == nil)
        other.facts = other.facts.mapValues { Facts(hostname: $0.hostname) }
        #expect(Growth(other) == nil)
    }

    @Test func `continues from the newest record, although some hosts already have Ceph`() throws {
        var design = try design()
        var record = GrowthRecord(stage: .exchange, formerHosts: ["a", "b"])
        design.facts["a"]?.growth = record
        record.revision = 1
        record.stage = .preparation
        design.facts["b"]?.growth = record
        design.facts["c"]?.storageEngine = .ceph
        #expect(Growth(design)?.record == record)
    }

    @Test func `keeps every other plan out until the applications run on Ceph`() throws {
        var design = try design()
        #expect(Growth.obstacles(to: design).first?.what.contains("move its volumes to Ceph") == true)
        #expect(Growth.obstacles(to: try #require(Growth(design)).mounts).isEmpty)
        design.facts["a"]?.growth = GrowthRecord(stage: .start, formerHosts: ["a"])
        #expect(Growth.obstacles(to: design).isEmpty)
    }

    @Test func `forms Ceph beside the local volumes, and gives the new hosts no tasks meanwhile`() throws {
        let cluster = try #require(Growth(try design())).cluster(keepsStandalone: true)
        let host = cluster.estate.hosts[0]
        #expect(StorageSystem.clusterStep(in: cluster) != nil)
        #expect((SwarmSystem.clusterStep(in: cluster) as? SwarmStep)?.goal.drained == ["b", "c"])
        #expect(cluster.estate.database?.engine == .mariadb)
        let names = VolumesSystem.resources(for: host, in: cluster).map(\.id)
        #expect(!names.contains { $0.kind == Mount.kind })
        #expect(names.contains { $0.name.hasSuffix(VolumesSystem.stagingUnit) })
    }

    @Test func `has a plan that names its outages and the stacks that Trivet did not deploy`() throws {
        let foreign = SwarmSample.service("old_web", running: 1, volume: "old_data", labels: [Labels.stack: "old"])
        let plan = try plan(design(swarmAt: "127.0.0.1"), [files(), files(), files()], services: [foreign])
        #expect(plan.steps.map(\.resource.name) == ["move-address a", "copy-volumes", "switch-volumes", "spread"])
        #expect(plan.steps.compactMap(\.change.caution).count { $0.contains("maintenance page for about") } == 2)
        #expect(plan.warnings?.first?.hasPrefix("Trivet did not deploy old. It restarts") == true)
        #expect(plan.obstacles.isEmpty)
    }

    @Test func `is refused if the volumes do not fit on the smallest of three hosts`() throws {
        var large = files()
        large.diskBytes = 900 << 30
        #expect(try plan(design(), [files(gigabytes: 7), large, large]).obstacles.isEmpty)
        #expect(
            try plan(design(), [files(gigabytes: 8), large, large]).obstacles.first?.what.contains("do not fit") == true
        )
    }

    @Test func `is refused with all the reasons why a copy would lose files`() throws {
        var first = files(["same": "1", "different": "1", "once": nil])
        first.detours = ["/srv/trivet/volumes/big"]
        first.looseContainers = ["by-hand"]
        first.reservedPaths = ["/srv/trivet/volumes/home/.snap"]
        let all = [first, files(["same": "1", "different": "2", "once": "3"]), files()]
        let words = try plan(design(), all).obstacles.map(\.what)
        #expect(words.count == 4)
        #expect(words.first == "the volume different has different files on a and b")
        #expect(
            EstateFiles(zip(["a", "b"], all).map { ($0, $1) }).owners == ["same": "a", "different": "a", "once": "b"]
        )
    }

    @Test func `is called off only by a step of the plan`() throws {
        var design = try design(hosts: 1)
        design.facts["a"]?.growth = GrowthRecord(stage: .preparation, formerHosts: ["a"])
        #expect(try plan(design, []).steps.map(\.change.summary) == ["call the growth off"])
    }

    @Test func `is refused if the old server is no longer the first host`() throws {
        var design = try design()
        design.estate.hosts.reverse()
        #expect(
            try plan(design, [files(), files(), files()]).obstacles.first?.what.hasPrefix("a must stay first") == true
        )
    }
}
