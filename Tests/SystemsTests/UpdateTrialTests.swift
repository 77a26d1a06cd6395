import EngineTypes
import Estate
import FoundationEssentials
import Testing

@testable import Systems

@Suite struct UpdateTrialTests {
    private static let midnight = Date(timeIntervalSince1970: 1_799_971_200)

    private static func unit(_ stack: String, _ policy: UpdatePolicy) throws -> UpdateUnit {
        let json =
            #"{"ID": "1", "Spec": {"Name": "\#(stack)_web", "TaskTemplate": {"ContainerSpec": {"Image": "app:5@sha256:aa"}}}}"#
        let service = try JSONDecoder().decode(Docker.Service.self, from: Data(json.utf8))
        return UpdateUnit(
            settings: StackUpdates(stack: stack, policy: policy, units: [["web"]]),
            services: [service],
            lead: service
        )
    }

    private let units: [UpdateUnit]
    private var memory = ImageUpdateState()

    init() throws {
        units = [try Self.unit("forum", .notify), try Self.unit("page", .auto), try Self.unit("wiki", .notify)]
        for unit in units { memory.see("app:6@sha256:bb", for: unit, now: Self.midnight) }
    }

    private func next(at hour: Double) -> String? {
        UpdateChoice(memory: memory, now: Self.midnight + hour * 3600, zone: 0).nextTrial(among: units)?.unit.name
    }

    @Test mutating func `updates that wait for approval are rehearsed at night, one at a time and once`() {
        #expect(next(at: 12) == nil)
        for name in ["forum_web", "wiki_web"] {
            #expect(next(at: 3) == name)
            memory.offers[name]?.trial = UpdateTrial(host: "a", began: Self.midnight)
            #expect(next(at: 3) == nil)
            memory.endTrial(of: name, result: "it works", caution: nil, now: Self.midnight)
        }
        #expect(next(at: 3) == nil)
    }

    @Test mutating func `the morning's notice has the result in place of the plain announcement`() throws {
        let offer = try #require(memory.offers["forum_web"])
        memory.announce(UpdateCandidate(unit: units[0], offer: offer), caution: nil, now: Self.midnight)
        memory.offers["forum_web"]?.trial = UpdateTrial(host: "a", began: Self.midnight)
        var status = CopyStatus(StackCopy(of: "forum", for: .trial, on: "a", at: Self.midnight))
        (status.seconds, status.pages) = (40, [.init(route: "forum.example", service: "forum_web", status: 404)])
        #expect(status.trialResult.hasSuffix("but forum.example responds with 404"))
        status.pages[0].status = 200
        memory.endTrial(of: "forum_web", result: status.trialResult, caution: nil, now: Self.midnight + 3 * 3600)
        #expect(
            memory.due(now: Self.midnight + 7 * 3600, zone: 0).map(\.text) == [
                "forum_web has a new image: 5 → 6; it started on a copy of the data in 40 s, and its pages respond"
            ]
        )
    }
}
