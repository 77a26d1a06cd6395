import Engines
@testable import Estate
import Planning
import Testing

@testable import Hosts

@Suite struct `A service that mounts a directory` {
    private static let text = """
        services:
          web:
            extra_hosts: ["trivet-db.internal:10.77.255.1"]
            volumes:
              - { type: volume, source: conf, target: /conf }
              - { type: volume, source: named, target: /named }

        """
    private let running = [Stack.Observed.Service(name: "web", image: "a", replicas: 1, configuration: "c")]

    private func makeStack(isEdited: Bool) -> Stack {
        var service = Stack.Service(name: "web", image: "a", replicas: 1, configuration: "c")
        if isEdited { service.revisions = ["s_conf": "1-0"] }
        var volume = DeployableVolume(name: "s_conf")
        volume.replacesDirectory = true
        let volumes: [DeployableVolume] = [volume, DeployableVolume(name: "s_named")]
        return Stack(name: "s", text: SealedText(Self.text), services: [service], volumes: volumes)
    }

    private func spec(hasNoCopy: Bool) -> JSONValue {
        var mount: JSONValue = ["Source": "s_conf", "Target": "/conf"]
        if hasNoCopy { mount["VolumeOptions"]["NoCopy"] = .bool(true) }
        var spec: JSONValue = ["Name": "s_web"]
        spec["TaskTemplate"]["ContainerSpec"]["Mounts"] = .array([mount])
        return spec
    }

    @Test func `keeps the order in which Docker has its mounts, unless they change`() throws {
        var document = try StackDocument(Self.text)
        document.orderMounts(of: "web", like: ["/named", "/other"])
        #expect(document.volumes(of: "web", in: "site") == ["site_conf", "site_named"])
        document.orderMounts(of: "web", like: ["/named", "/conf"])
        #expect(document.volumes(of: "web", in: "site") == ["site_named", "site_conf"])
    }

    @Test func `gets nocopy only where that causes no restart of its own`() throws {
        var document = try StackDocument(Self.text)
        let stack = makeStack(isEdited: false)
        #expect(stack.directoryMounts(in: document, over: [], specs: []).map(\.path) == ["/conf"])
        let old: [JSONValue] = [spec(hasNoCopy: false)]
        #expect(stack.directoryMounts(in: document, over: running, specs: old).isEmpty)
        #expect(makeStack(isEdited: true).directoryMounts(in: document, over: running, specs: old).count == 1)
        let kept = stack.directoryMounts(in: document, over: running, specs: [spec(hasNoCopy: true)])
        #expect(kept.map(\.isDeployed) == [true])
        document.setNoCopy(at: "/conf", of: "web")
        #expect(document.text.ranges(of: "nocopy: true").count == 1)
    }

    @Test(arguments: [true, false]) func `gets the databases' host name when an edit restarts it`(isEdited: Bool) throws
    {
        let document = try makeStack(isEdited: isEdited).document(images: [:], over: running, forDocker: "26")
        #expect(document.text.contains("trivet-db.internal") == isEdited)
    }
}
