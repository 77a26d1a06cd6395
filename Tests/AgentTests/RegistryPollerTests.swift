import Engines
import Estate
import Foundation
import Hosts
import Planning
import Synchronization
import TestSupport
import Testing

@testable import Agent
@testable import Systems

@Suite(.patientTimeouts) struct RegistryPollerTests {
    /// A registry, and a Swarm whose services run its tag 1.2.
    final class Fixture: Sendable {
        let registry: StandIn
        let swarm: StubServer
        let directory = "/tmp/trivet-updates-\(UUID().uuidString)"

        init(images: Int = 1, tags: String? = nil, password: String = "right", running: JSONValue = "16") async throws {
            registry = try StandIn("registry")
            let server = registry.server
            let digest = try await Self.control(["tags": ["1.2": running]], server)["digests"]["1.2"].text ?? ""
            let services = (0..<images).map {
                #"{"ID":"\#($0)","Spec":{"Name":"site_s\#($0)","TaskTemplate":{"ContainerSpec":{"Image":"\#(server)/a/b\#($0):1.2@\#(digest)"}}}}"#
            }
            let config = Mutex("")
            swarm = StubServer { request in
                if request.target == "/version" {
                    return .json(#"{"Version":"26.1.5","ApiVersion":"1.45","MinAPIVersion":"1.24"}"#)
                }
                if request.method == "POST" { config.withLock { $0 = #"{"Spec":\#(request.body)}"# } }
                return .json(
                    "[\(request.target.contains("/configs") ? config.withLock { $0 } : services.joined(separator: ","))]"
                )
            }
            var settings = StackUpdates(stack: "site", policy: .auto, units: (0..<images).map { ["s\($0)"] })
            settings.rule.tags[""] = tags.flatMap(TagRange.init)
            settings.own = []
            try HostFile.makeDirectory(directory)
            try JSONEncoder().encode(settings).write(to: URL(filePath: "\(directory)/site.json"))
            try logIn(password)
        }

        deinit {
            swarm.stop()
            try? FileManager.default.removeItem(atPath: directory)
        }

        func logIn(_ password: String) throws {
            let text =
                #"{"auths":{"\#(registry.server)":{"auth":"\#(Data("ada:\(password)".utf8).base64EncodedString())"}}}"#
            try text.write(toFile: "\(directory)/logins", atomically: true, encoding: .utf8)
        }

        @discardableResult
        func control(_ body: JSONValue = [:]) async throws -> JSONValue {
            try await Self.control(body, registry.server)
        }

        private static func control(_ body: JSONValue, _ server: String) async throws -> JSONValue {
            let text = String(decoding: try JSONEncoder().encode(body), as: UTF8.self)
            let result = try await Shell.check(
                Command("curl", ["-sS", "--noproxy", "*", "-d", text, "http://\(server)/control"])
            )
            return try JSONDecoder().decode(JSONValue.self, from: Data(result.output.utf8))
        }

        func skipOffer() async throws {
            let store = UpdateStore(docker: .patient(swarm.path), registry: nil, directory: directory)
            let unit = try await store.units()[0]
            try await store.change { memory in
                let image = memory.offer(for: unit)?.image ?? ""
                _ = memory.obey(
                    ImageUpdateRequest(.skip, unit: unit.name, image: image, who: "ada"),
                    for: unit
                )
            }
        }

        /// Publishes the tags, and returns the offer after the next check.
        func offer(after tags: JSONValue) async throws -> ImageUpdateState.Offer? {
            try await control(["tags": tags])
            return try await look().memory.offers["site_s0"]
        }

        /// As a new leader does.
        @discardableResult
        func look(times: Int = 1, deadline: Duration = .seconds(60), own: String? = nil) async throws -> (
            memory: ImageUpdateState, problem: String
        ) {
            let store = UpdateStore(docker: .patient(swarm.path), registry: nil, directory: directory)
            var time = Stopwatch()
            time.sleep = { _ in }
            let watch = RegistryPoller(store: store, own: own, deadline: deadline, time: time) { _ in nil }
            for _ in 0..<times { await watch.look(at: try await store.units()) }
            return (try await store.read(), await watch.problems["site_s0"] ?? "")
        }
    }

    @Test func `sixty images are polled without a pull, and without a write to the Swarm`() async throws {
        let fixture = try await Fixture(images: 60)
        #expect(try await fixture.look(times: 2).problem == "")
        let counts = try await fixture.control()
        #expect(counts["heads"] == 120)
        #expect(counts["pulls"] == 0)
        #expect(fixture.swarm.requests.allSatisfy { $0.method == "GET" })
    }

    @Test func `a new digest is read once for all leaders, and dropped when it is withdrawn`() async throws {
        let fixture = try await Fixture()
        try await fixture.control(["tags": ["1.2": "17"]])
        let offer = try await fixture.look().memory.offers["site_s0"]
        #expect(offer?.change == "16 → 17")
        #expect(offer?.link == "https://code.example/a/b/releases")
        try await fixture.control(["pulls": 0])
        #expect(try await fixture.look().memory.offers["site_s0"] == offer)
        #expect(try await fixture.control(["tags": ["1.2": "16"]])["pulls"] == 0)
        #expect(try await fixture.look().memory.offers.isEmpty)
    }

    @Test func `an image is not current until its tags are listed, nor if one of them is higher`() async throws {
        let fixture = try await Fixture()
        try await fixture.control(["tags": ["1.2": "16", "1.9": "a", "2.0": "b"]])
        let store = UpdateStore(docker: .patient(fixture.swarm.path), registry: nil, directory: fixture.directory)
        let watch = RegistryPoller(store: store, own: nil, deadline: .seconds(60)) { _ in nil }
        let unit = try await store.units()[0]
        let choice = UpdateChoice(memory: try await store.read(), now: Date(), zone: 0)
        let plain = UpdateStatus(unit, choice, problem: nil, progress: nil)
        let before: UpdateStatus = await watch.addingTags(of: unit, to: plain)
        await watch.listTags(of: [unit], olderThan: .zero)
        let after: UpdateStatus = await watch.addingTags(of: unit, to: plain)
        #expect(before.state == .unchecked)
        #expect(after.state == .outdated)
        #expect(after.higherVersions == "version 1.9 and the new major version 2.0")
        #expect(try await fixture.control()["pulls"] == 0)
    }

    @Test func `a refused login is not tried for tags, and a fixed image says that they are unknown`() async throws {
        let fixture = try await Fixture(password: "wrong")
        try await fixture.look()
        let store = UpdateStore(docker: .patient(fixture.swarm.path), registry: nil, directory: fixture.directory)
        let watch = RegistryPoller(store: store, own: nil, deadline: .seconds(60)) { _ in nil }
        var unit = try await store.units()[0]
        unit.isFixed = true
        await watch.listTags(of: [unit], olderThan: .seconds(60))
        let choice = UpdateChoice(memory: try await store.read(), now: Date(), zone: 0)
        let plain = UpdateStatus(unit, choice, problem: await watch.problem(of: unit), progress: nil)
        let status: UpdateStatus = await watch.addingTags(of: unit, to: plain)
        #expect(status.state == .unchecked)
        #expect(status.reason?.contains("rejected the login") == true)
        #expect(try await fixture.control()["logins"] == 1)
    }

    @Test func `the highest tag of a range is found over several pages`() async throws {
        let fixture = try await Fixture(tags: "1.x")
        try await fixture.control([
            "tags": ["1.1": "a", "1.2": "16", "1.9": "b", "1.90": "c", "1.91-rc1": "d", "1.92.0": "e", "2.0": "f"]
        ])
        #expect(try await fixture.look().memory.offers["site_s0"]?.change == "1.2 → 1.90")
    }

    @Test func `an old image with a high tag is no update, and a skipped tag reveals the next`() async throws {
        let fixture = try await Fixture(tags: "x", running: "16 2026-03-01")
        let tags: JSONValue = ["1.2": "16 2026-03-01", "1.3": "a", "1.4": "b 2026-02-28", "2021.12": "c 2021-12-16"]
        for change in ["1.2 → 1.4", "1.2 → 1.3", "1.2 → 1.4"] {
            #expect(try await fixture.offer(after: tags)?.change == change)
            try await fixture.skipOffer()
        }
    }

    @Test func `daily rebuilds restart the waiting time once, unless the waiting image is deleted`() async throws {
        let fixture = try await Fixture()
        #expect(try await fixture.offer(after: ["1.2": "16 1970-01-01 other"]) == nil)
        #expect(try await fixture.offer(after: ["1.2": "17"])?.change == "16 → 17")
        let held = try await fixture.offer(after: ["1.2": "18"])
        #expect(held?.change == "16 → 18")
        #expect(try await fixture.offer(after: ["1.2": "19"]) == held)
        let digest = JSONValue.string(ImageReference(held?.image ?? "").digest ?? "")
        try await fixture.control(["gone": [digest]])
        #expect(try await fixture.offer(after: ["1.2": "19"])?.change == "16 → 19")
        #expect(try await fixture.offer(after: ["1.2": "16"]) == nil)
    }

    @Test func `neither a broken image nor a short rate limit ends the round`() async throws {
        let fixture = try await Fixture(images: 2)
        try await fixture.control(["tags": ["1.2": "17"], "errors": [500, 429, 429, 429]])
        let (memory, problem) = try await fixture.look()
        #expect(problem.contains("HTTP 500"))
        #expect(memory.offers["site_s1"]?.change == "16 → 17")
    }

    @Test func `the estate's registry is asked again during a push, and never needs a login`() async throws {
        let fixture = try await Fixture(tags: "1.x")
        let own = fixture.registry.server
        try await fixture.control(["tags": ["1.2": "16", "1.3": "17"], "errors": [404, 404]])
        #expect(try await fixture.look(own: own).memory.offers["site_s0"]?.change == "1.2 → 1.3")
        try await fixture.control(["tags": [:]])
        #expect(try await fixture.look(own: own).problem.hasSuffix("see `trivet image list`"))
    }

    @Test func `a refused login is tried and told once, until the secret changes`() async throws {
        let fixture = try await Fixture(images: 3, password: "wrong")
        try await fixture.look(times: 2)
        let (memory, problem) = try await fixture.look()
        #expect(problem.contains("rejected the login"))
        #expect(memory.notices.count == 1)
        #expect(try await fixture.control()["logins"] == 1)
        try fixture.logIn("right")
        #expect(try await fixture.look().problem == "")
    }

    @Test(arguments: [("pull-limit", 21_600), ("abuse", 3600)])
    func `a registry's rate limit pauses the checks without a notification`(mood: String, seconds: Int)
        async throws
    {
        let fixture = try await Fixture(images: 2)
        try await fixture.control(["mood": .string(mood)])
        let (memory, problem) = try await fixture.look(times: 3)
        #expect(problem.hasSuffix("checks are paused for \(Age.text(seconds))"))
        #expect(memory.notices.isEmpty)
        let attempts: JSONValue = mood == "abuse" ? 4 : 1
        #expect(try await fixture.control()["heads"] == attempts)
    }

    @Test(.testClock, arguments: ["slow", "huge", "away"])
    func `a registry without a proper answer offers nothing, and is named`(mood: String) async throws {
        let fixture = try await Fixture(tags: "1.x")
        try await fixture.control(["mood": .string(mood == "away" ? "slow" : mood), "tags": ["1.3": "17"]])
        if mood == "slow" { TestClock.current.expireTimeouts(upTo: .seconds(1)) }
        if mood == "away" { fixture.registry.stop() }
        let (memory, problem) = try await fixture.look(deadline: .seconds(1))
        #expect(problem.contains("does not respond"))
        #expect(memory == ImageUpdateState())
    }

    @Test(.testClock) func `a registry whose many pages each come just in time does not hold up the round`()
        async throws
    {
        let fixture = try await Fixture(tags: "1.x")
        let tags = Dictionary(uniqueKeysWithValues: (2..<200).map { ("1.\($0)", JSONValue.string("17")) })
        try await fixture.control(["tags": .object(tags)])
        TestClock.current.advanceAfterEachReading(by: .seconds(1))
        let (memory, problem) = try await fixture.look(deadline: .seconds(2))
        #expect(problem.contains("does not respond"))
        #expect(memory == ImageUpdateState())
    }

    @Test func `server errors are counted by route and time, in the log before too`() async throws {
        let fixture = try await Fixture()
        func line(_ time: Int, _ route: String, _ status: Int, planned: String = "") -> String {
            #"{"ts":\#(time)500000000,"user_id":"\#(route)\n\#(planned)\n","duration":1,"size":2,"status":\#(status)}"#
                + "\n"
        }
        let text = [
            line(1_800_000_001, "a.example", 500), line(1_799_999_999, "a.example", 500),
            line(1_800_000_001, "a.example", 404), line(1_800_000_001, "example", 503),
            line(1_800_000_001, "a.example/api", 500), line(1_800_000_001, "a.example", 503, planned: "1"),
        ].joined()
        // The first line tells one file from another.
        for (index, name) in ["errors.log", "errors-2026.log"].enumerated() {
            let path = "\(fixture.directory)/\(name)"
            try (line(1_700_000_000 + index, "a.example", 500) + text)
                .write(toFile: path, atomically: true, encoding: .utf8)
            let written = Date(timeIntervalSince1970: 1_800_000_002)
            try FileManager.default.setAttributes([.modificationDate: written], ofItemAtPath: path)
        }
        let log = CaddyLogTail(path: "\(fixture.directory)/errors.log")
        #expect(RouteErrors.logged(["a.example"], since: 1_800_000_000, in: log) == 2)
    }

    @Test func `an old copy goes with the blobs that no other image has`() async throws {
        let fixture = try await Fixture()
        let root = "\(fixture.directory)/docker/registry/v2"
        let script = """
            mkdir -p \(root); cd \(root)
            link() { mkdir -p repositories/$1/_layers/sha256/$2 blobs/sha256/$2/$2; touch repositories/$1/_layers/sha256/$2/link; }
            link own aa; link trivet-copy/01/app aa; link trivet-copy/01/app bb; link trivet-copy/02/app cc
            find . -exec touch -d '3 days ago' {} +
            link trivet-copy/03/app dd
            """
        try await Shell.check(Command("sh", ["-ec", script]))
        try await Shell.check(
            ImageUpdatesSystem.tidy(keeping: ["own.example/trivet-copy/02/app:1@sha256:ff"], root: fixture.directory)
        )
        #expect(
            ["aa", "bb", "cc", "dd"].filter { HostFile.exists("\(root)/blobs/sha256/\($0)/\($0)") } == [
                "aa", "cc", "dd",
            ]
        )
        #expect(!HostFile.exists("\(root)/repositories/trivet-copy/01"))
    }
}
