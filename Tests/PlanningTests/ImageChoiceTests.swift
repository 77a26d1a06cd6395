import EngineTypes
@testable import Estate
import FoundationEssentials
import Testing

@testable import Planning

@Suite struct `The image of a third party` {
    private static let old = "db:latest@sha256:old", new = "db:latest@sha256:new"

    private static func service(_ name: String, _ image: String = "db", isJob: Bool = false) -> Stack.Service {
        var service = Stack.Service(name: name, image: image, replicas: 1, configuration: "new")
        service.keepsFiles = true
        service.isJob = isJob
        return service
    }

    private static func stack(_ services: Stack.Service...) -> Stack {
        Stack(name: "shop", text: "", services: services)
    }

    /// The tag has moved, and the registry still has the old image.
    private static func observed(_ images: [String: String], configuration: String = "old") -> Stack.Observed {
        let services: [Stack.Observed.Service] = images.keys.sorted().map { name in
            Stack.Observed.Service(name: name, image: images[name] ?? "", replicas: 1, configuration: configuration)
        }
        return Stack.Observed(services: services, published: ["db": "sha256:new", old: "sha256:old"])
    }

    private static func deployed(_ image: String, label: String = "", state: String = "completed") throws
        -> Docker.Service
    {
        let json = """
            {"ID": "1", "UpdateStatus": {"State": "\(state)"}, "Spec": {"Name": "shop_db",
             "Labels": {"com.docker.stack.namespace": "shop", "com.docker.stack.image": "\(label)"},
             "TaskTemplate": {"ContainerSpec": {"Image": "\(image)", "Mounts": [{"Type": "volume", "Source": "data"}]}}}}
            """
        return try JSONDecoder().decode(Docker.Service.self, from: Data(json.utf8))
    }

    @Test func `stays through other changes, and needs no registry`() throws {
        let stack = Self.stack(Self.service("db"), Self.service("second"), Self.service("job", isJob: true))
        let observed = Self.observed(["db": Self.old])
        let change = try #require(stack.deployment(over: observed))
        #expect(change.images == ["db": Self.old, "second": Self.old, "job": Self.old])
        #expect(change.caution == nil)
        #expect(change.riskyImages == nil)
        #expect(stack.servicesToResolve(over: observed).isEmpty)
        let unchanged = Self.observed(["db": Self.old], configuration: "new")
        #expect(Self.stack(Self.service("db")).deployment(over: unchanged) == nil)
    }

    @Test func `passes to a renamed service`() {
        let change = Self.stack(Self.service("database")).deployment(over: Self.observed(["db": Self.old]))
        #expect(change?.images == ["database": Self.old])
    }

    @Test func `of a job is that of its application, even after an interrupted update`() {
        let stack = Self.stack(Self.service("db"), Self.service("job", isJob: true))
        let images = stack.images(from: Self.observed(["db": Self.old, "job": Self.new]))
        #expect(images == ["db": Self.old, "job": Self.old])
    }

    @Test(arguments: [[:], ["db": "db:2@sha256:failed"]] as [[String: String]])
    func `returns with a removed stack, or with the line from before a failed deployment`(running: [String: String]) {
        let stack = Self.stack(Self.service("db"))
        var observed = Self.observed(running)
        observed.past = [PastImage(stack: "shop", service: "db", image: Self.old)]
        #expect(stack.servicesToResolve(over: observed).map(\.lastImage) == [Self.old])
        #expect(stack.images(from: observed) == ["db": Self.old])
        observed.published[Self.old] = nil
        let change = stack.deployment(over: observed)
        #expect(change?.images == ["db": Self.new])
        #expect(change?.caution?.contains("may migrate the stack's data") == true)
    }

    @Test func `is not the only one to return with a removed stack, because a released image does too`() {
        var service = Self.service("db")
        service.isFollowed = true
        service.takesReleases = true
        let stack = Self.stack(service)
        var released = PastImage(stack: "shop", service: "db", image: "db:7@sha256:seven")
        released.declared = "db"
        var observed = Self.observed([:])
        observed.published[released.image] = "sha256:seven"
        observed.past = [released]
        #expect(stack.servicesToResolve(over: observed).map(\.lastImage) == [released.image])
        #expect(stack.images(from: observed) == ["db": released.image])
        observed.past = [PastImage(stack: "shop", service: "db", image: Self.old)]
        #expect(stack.images(from: observed) == ["db": Self.new])
    }

    @Test func `changes with its line, after a caution and a restore point if the stack has data`() {
        var stack = Self.stack(Self.service("db"))
        let observed = Self.observed(["db": "db:16@sha256:old"])
        #expect(stack.deployment(over: observed)?.riskyImages == ["db": Self.new])
        #expect(stack.deployment(over: observed)?.caution?.contains("a new image of db") == true)
        stack.services[0].keepsFiles = nil
        #expect(stack.deployment(over: observed)?.images == ["db": Self.new])
        #expect(stack.deployment(over: observed)?.caution == nil)
    }

    @Test(arguments: [true, false])
    func `follows its tag with pull_policy, but unlike an own image gets a restore point`(pullsAlways: Bool) {
        var service = Self.service("db")
        service.isFollowed = true
        service.pullsAlways = pullsAlways
        let change = Self.stack(service).deployment(over: Self.observed(["db": Self.old], configuration: "new"))
        #expect(change?.images == ["db": Self.new])
        #expect((change?.riskyImages != nil) == pullsAlways)
    }

    @Test func `that runs without a digest is pinned to the one of its container`() {
        let stack = Self.stack(Self.service("db"))
        let observed = Self.observed(["db": "db:latest"], configuration: "new")
        #expect(stack.deployment(over: observed) == nil)
        #expect(stack.images(from: observed).isEmpty)
        let pinned = stack.pinning(["shop_db": ["other@sha256:x", "db@sha256:old"]], over: observed)
        let change = pinned.deployment(over: observed)
        #expect(change?.images == ["db": Self.old])
        #expect(change?.details == ["db: restarts with the image that it runs, which is now pinned to its digest"])
        #expect(change?.caution == nil)
    }

    @Test func `that was rolled back stays away with a warning, although the line names it`() {
        let stack = Self.stack(Self.service("db"))
        var observed = Self.observed(["db": "db:16@sha256:old"], configuration: "new")
        observed.refused = ["sha256:new"]
        #expect(stack.deployment(over: observed) == nil)
        #expect(stack.rejectionWarnings(over: observed).first?.hasPrefix("shop_db stays at 16") == true)
    }

    @Test func `is remembered by its tag, unless Swarm has rolled it back`() throws {
        let first = PastImage.merging([try Self.deployed("db:16@sha256:a")], into: [])
        let updated = PastImage.merging([try Self.deployed("db:16@sha256:b")], into: first)
        let changed = PastImage.merging([try Self.deployed("db:17@sha256:c")], into: updated)
        #expect(changed.map(\.image) == ["db:17@sha256:c", "db:16@sha256:b"])
        #expect(PastImage.merging([], into: changed) == changed)
        let back = try Self.deployed("db:16@sha256:b", state: "rollback_completed")
        #expect(PastImage.merging([back], into: changed) == updated)
    }

    @Test(arguments: [("data", 1), ("other", 0)])
    func `passes to another stack only with a volume`(volume: String, count: Int) throws {
        let stack = Stack(name: "store", text: "", volumes: [DeployableVolume(name: volume)])
        let running = try Self.deployed(Self.old)
        #expect(PastImage.concerning(stack, stored: [], services: [running]).count == count)
    }

    @Test(
        arguments: [
            // The image to deploy, the one that runs, the one that the last deployment named, and the mode.
            ("db:1@sha256:a", "db:1@sha256:a", "db:1", "never"), ("db", "db:latest", "db", "never"),
            ("db:2", "db:1@sha256:a", "db:1", "changed"), ("db:1@sha256:a", "db:1@sha256:b", "db:1@sha256:a", "always"),
        ] as [(String, String, String, String)]
    )
    func `is resolved by Docker only if it changes`(image: String, running: String, label: String, mode: String) throws
    {
        let service = try Self.deployed(running, label: label)
        #expect(ImageResolution(images: ["db": image], of: "shop", over: [service]).rawValue == mode)
    }
}
