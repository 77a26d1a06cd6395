import Engines
import Estate
import Foundation
import Planning
import Testing

@testable import Systems

@Suite struct `Updates without a policy` {
    private static func settings(_ keys: String) throws -> StackUpdates {
        let text = "estate: tern\nhosts: { one: { ssh: one } }\nstacks: { site: { compose: c.yaml\(keys) } }\n"
        let files = FileSource(["c.yaml": "services: { web: { image: 'app:1' }, db: { image: b } }"])
        let result = EstateCheck.check(estateText: text, file: "trivet.yaml", files: files, secretNames: nil)
        let estate = try #require(result.estate, "\(result.faults)")
        let stack = try #require(result.stacks.first)
        return try #require(StackUpdates(stack, in: estate))
    }

    private static func web() throws -> Docker.Service {
        try UpdateTests.service("web") { $0["Spec"]["Labels"][Labels.update] = "off" }
    }

    @Test(
        arguments: [
            ("", ["db", "web"], false), (", update: off", [], false),
            (", update: { when: auto, services: { db: off } }", ["web"], true),
            (", update: { when: off, services: { db: notify } }", ["db"], true),
        ] as [(String, [String], Bool)]
    )
    func `only a written off keeps a service from being updated`(keys: String, names: [String], hasPolicy: Bool) throws
    {
        let settings = try Self.settings(keys)
        let updated: [String] = settings.units.flatMap { $0 }
        #expect(updated == names)
        #expect(settings.hasPolicy == hasPolicy)
    }

    @Test func `a new image is neither polled, announced nor deployed until somebody asks`() throws {
        let units = UpdateUnit.all([try Self.settings("")], among: [try Self.web()], registry: nil, logins: [:])
        let unit = try #require(units.first)
        #expect(!unit.isPolled)
        var memory = ImageUpdateState()
        memory.see(UpdateTests.new, for: unit, now: UpdateTests.now)
        let offer = try #require(memory.offer(for: unit))
        memory.announce(UpdateCandidate(unit: unit, offer: offer), caution: "risky", now: UpdateTests.now)
        #expect(memory.notices.isEmpty)
        let waiting = try UpdateTests.reason(unit, memory, hours: 1000)
        #expect(waiting == "run `trivet update apply site_web`")
        let request = ImageUpdateRequest(.now, unit: unit.name, image: UpdateTests.new, who: "ada")
        let isAccepted = memory.obey(request, for: unit)
        #expect(isAccepted)
        let asked = try UpdateTests.reason(unit, memory, hours: 0)
        #expect(asked == "")
    }

    @Test func `a deployment's new image can be rolled back with its restore point, even with updates off`() throws {
        let units = UpdateUnit.fixed([try Self.settings(", update: off")], among: [try Self.web()])
        let unit = try #require(units.first)
        let point = RestorePoint(time: UpdateTests.now, items: [BackupItem(.volume, "site_data")])
        let images = ["web": "app:2@sha256:two"]
        var memory = ImageUpdateState()
        memory.note(images, in: "site", point: point, units: units, now: UpdateTests.now)
        #expect(memory.active.isEmpty)
        let choice = UpdateChoice(memory: memory, now: UpdateTests.now, zone: 0)
        #expect(UpdateStatus(unit, choice, problem: nil, progress: nil).last?.mark == point)
        let back = ImageUpdateRequest(.back, unit: unit.name, image: "app:2@sha256:two", who: "ada")
        let isAccepted = memory.obey(back, for: unit)
        #expect(isAccepted)
        let changed = try UpdateTests.service("web", "app:2@sha256:two")
        let run = try #require(memory.active["site_web"])
        #expect(run.before == UpdateTests.old)
        let change = try #require(run.makeRelease(of: "site_web", now: UpdateTests.now).image)
        #expect(change.next(services: [changed], tasks: [], serving: []) == .write(service: "site_web"))
        #expect(memory.offer(for: unit) == nil)
    }

    @Test(arguments: [(600.0, true), (200_000.0, false)])
    func `a prompt second attempt at a deployment keeps the first restore point`(delay: Double, isKept: Bool) throws {
        let units = UpdateUnit.fixed([try Self.settings(", update: off")], among: [try Self.web()])
        let images = ["web": "app:2@sha256:two"]
        let times: [Date] = [UpdateTests.now, UpdateTests.now + delay]
        var memory = ImageUpdateState()
        for time in times { memory.note(images, in: "site", point: RestorePoint(time: time), units: units, now: time) }
        #expect(memory.runs["site_web"]?.mark?.time == times[isKept ? 0 : 1])
    }
}
