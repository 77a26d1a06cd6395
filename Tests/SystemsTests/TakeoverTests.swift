import EngineTypes
@testable import Estate
import Foundation
import Planning
import Platform
import TestSupport
import Testing

@testable import Systems

@Suite struct `Taking over a service's files` {
    private let volume: String = ImageVolume(service: "site_app", path: "/data")?.name ?? ""

    private func decoded<Value: Decodable>(_ text: String) throws -> Value {
        try JSONDecoder().decode(Value.self, from: Data(text.utf8))
    }

    private func service(replicas: Int = 1, source: String? = nil) throws -> Docker.Service {
        let mounts: String = source.map { #"{"Type":"volume","Source":"\#($0)","Target":"/data"}"# } ?? ""
        return try decoded(
            """
            {"ID":"s","Spec":{"Name":"site_app","Labels":{"com.docker.stack.namespace":"site"},
            "Mode":{"Replicated":{"Replicas":\(replicas)}},
            "TaskTemplate":{"ContainerSpec":{"Image":"a:1@sha256:1","Mounts":[\(mounts)]}}}}
            """
        )
    }

    private func container(slot: Int = 1, isAnonymous: Bool = true) throws -> Docker.Container {
        let name: String = isAnonymous ? String(repeating: "\(slot)", count: 64) : volume
        return try decoded(
            """
            {"Id":"c\(slot)","ImageID":"sha256:1","Mounts":[{"Name":"\(name)","Driver":"local","Destination":"/data"}],
            "Labels":{"com.docker.swarm.service.name":"site_app","com.docker.swarm.task.name":"site_app.\(slot).t"}}
            """
        )
    }

    private func decide(
        keys: String = "user: me",
        hosts: Int = 1,
        _ service: Docker.Service?,
        _ containers: [String: [Docker.Container]],
        volumes: [String: [String]] = [:],
        at timing: VolumeTakeover.Timing = .beforeDeployment,
        edit: (inout VolumeTakeover.State, inout Design) throws -> Void = { _, _ in }
    ) throws -> Decision<Takeover> {
        var estate = Fixtures.estate(hosts: hosts)
        estate.storage.engine = .directory
        let files = FileSource(["compose.yaml": "services:\n  app: { image: a, \(keys) }\nvolumes: { v: {} }"])
        let spec = StackSpec(name: "site", compose: "compose.yaml")
        let stack = try #require(ComposeReader.read(stack: spec, of: estate, files: files, secrets: [:]).stack)
        var design = Fixtures.design(estate)
        design.stacks = [stack]
        var state = VolumeTakeover.State(manager: "a", containers: containers, volumes: volumes)
        if let service { state.services = [service] }
        let nodes: [Docker.Node] = try decoded("[\(SwarmSample.node("a")),\(SwarmSample.node("b"))]")
        state.nodes = SwarmSample.roster().identify(nodes)
        try edit(&state, &design)
        return TakeoverPlanner.decide(state, in: design, timing: timing)
    }

    private func running(replicas: Int) throws -> Docker.Service {
        var deployed = try service(replicas: replicas)
        let tasks: Docker.Service.Tasks = try decoded(#"{"RunningTasks":\#(replicas),"DesiredTasks":\#(replicas)}"#)
        deployed.tasks = tasks
        return deployed
    }

    private func pinned() throws -> Docker.Service {
        var deployed = try service(source: volume)
        deployed.spec.labels?[Labels.files] = "[]"
        return deployed
    }

    /// Returns a service whose takeover on `b` has stopped it.
    private func interrupted() throws -> Docker.Service {
        let first = try #require(try decide(hosts: 2, service(), ["b": [container()]]).actions.first)
        let label = try #require(first.stop.arguments.first { $0.hasPrefix("\(Labels.takeover)=") })
        var stopped = try service(replicas: 0, source: volume)
        stopped.spec.labels?[Labels.takeover] = String(label.dropFirst(Labels.takeover.count + 1))
        return stopped
    }

    @Test func `an anonymous volume is copied, and the plan says why the service restarts`() throws {
        let takeover = try #require(try decide(service(), ["a": [container()]]).actions.first)
        #expect(takeover.moves.map(\.to) == [volume] && takeover.pin.isEmpty)
        #expect(takeover.change.summary == "restart site_app, so that its next containers keep the files in /data")
        #expect(takeover.stop.arguments.contains { $0.contains("\"source=\(volume)\"") })
    }

    @Test func `nothing happens once the volume is mounted, or if the files are disposable`() throws {
        let done = try decide(service(source: volume), ["a": [container(isAnonymous: false)]], volumes: ["a": [volume]])
        let disposable = try decide(keys: "tmpfs: /data", service(), ["a": [container()]])
        #expect(done.actions.isEmpty && done.warnings.isEmpty && disposable.actions.isEmpty)
    }

    @Test func `an interrupted takeover continues from the service's label`() throws {
        let first = try #require(try decide(service(), ["a": [container()]]).actions.first)
        let label = try #require(first.stop.arguments.first { $0.hasPrefix("\(Labels.takeover)=") })
        var stopped = try service(replicas: 0, source: volume)
        stopped.spec.labels?[Labels.takeover] = String(label.dropFirst(Labels.takeover.count + 1))
        let second = try #require(try decide(stopped, [:], at: .resumption).actions.first)
        #expect(second.hasBegun && second.moves == first.moves && second.replicas == 1)
    }

    @Test func `replicas keep their own files under the numbers that they get again`() throws {
        let containers = ["b": [try container(slot: 5), try container(slot: 2)]]
        let takeover = try #require(
            try decide(keys: "scale: 2", hosts: 2, service(replicas: 2), containers).actions.first
        )
        #expect(takeover.moves.map { "\($0.host) \($0.to)" } == ["b \(volume)", "b \(volume).2"])
        #expect(takeover.moves.map(\.from.first) == ["2", "5"])
        #expect(takeover.node == "id-b" && takeover.needsConstraint)
    }

    @Test func `a new name takes the files along, and an existing volume is never overwritten`() throws {
        let (keys, deployed) = ("volumes: ['v:/data']", try service(source: volume))
        let renamed = try decide(keys: keys, deployed, [:], volumes: ["a": [volume]])
        #expect(renamed.actions.first?.moves == [Takeover.Move(host: "a", from: volume, to: "site_v", image: nil)])
        let occupied = try decide(keys: keys, deployed, [:], volumes: ["a": [volume, "site_v"]])
        #expect(occupied.actions.isEmpty && occupied.warnings.count == 1 && occupied.warnings[0].contains(volume))
    }

    @Test func `without Ceph a service stays on the host that has its volume`() throws {
        let copied = try #require(try decide(hosts: 2, service(), ["b": [container()]]).actions.first)
        #expect(copied.node == "id-b" && copied.needsConstraint)
        let restored = try #require(try decide(hosts: 2, nil, [:], volumes: ["a": [], "b": [volume]]).actions.first)
        #expect(restored.node == "id-b" && restored.moves.isEmpty && !restored.needsConstraint)
        let ambiguous = try decide(hosts: 2, nil, [:], volumes: ["a": [volume], "b": [volume]])
        #expect(ambiguous.actions.isEmpty && ambiguous.obstacles.count == 1)
    }

    @Test func `an update mounts the volumes of its new image, and its rollback takes them out`() throws {
        let deployed = try service(source: "site_v")
        #expect(AddedVolumes(declared: ["/data/"], services: [deployed], staysWithFiles: false) == nil)
        let added = try #require(
            AddedVolumes(declared: ["/data", "/new"], services: [deployed], staysWithFiles: false)
        )
        var spec: JSONValue = ["TaskTemplate": ["ContainerSpec": ["Mounts": [["Target": "/data"]]]]]
        added.write(into: &spec, of: deployed, isRollback: false)
        let targets: [String] = spec["TaskTemplate"]["ContainerSpec"]["Mounts"].items.compactMap { $0["Target"].text }
        #expect(targets == ["/data", "/new"] && spec["UpdateConfig"]["Order"].text == "stop-first")
        added.write(into: &spec, of: deployed, isRollback: true)
        #expect(spec["TaskTemplate"]["ContainerSpec"]["Mounts"].items.count == 1)
    }

    @Test func `a label remembers the volumes of one digest only`() throws {
        var deployed = try service()
        deployed.spec.labels?[Labels.imageVolumes] = DeclaredVolumes.label(for: "a:1@sha256:1", paths: ["/data"])
        #expect(DeclaredVolumes.remembered(for: "a:1@sha256:1", by: deployed) == ["/data"])
        #expect(DeclaredVolumes.remembered(for: "a:1@sha256:2", by: deployed) == nil)
        #expect(DeclaredVolumes.remembered(for: "a:1", by: deployed) == nil)
    }

    @Test func `an image volume belongs to the data of its service's stack`() {
        let data = StackData(stack: "site", items: [BackupItem(.dump, "site_app")])
        #expect(data.contains(BackupItem(.volume, "\(volume)@a")))
        #expect(!data.contains(BackupItem(.volume, "\(volume)_2026_12_16")))
    }

    @Test func `without Ceph replicas on several hosts are refused before they stop`() throws {
        let containers = ["a": [try container(slot: 1)], "b": [try container(slot: 2)]]
        let decision = try decide(keys: "scale: 2", hosts: 2, service(replicas: 2), containers)
        #expect(decision.actions.isEmpty && decision.obstacles.count == 1)
    }

    @Test func `a service is not stopped while one of its containers is unseen`() throws {
        let decision = try decide(keys: "scale: 2", hosts: 2, running(replicas: 2), ["a": [container()]])
        #expect(decision.actions.isEmpty && decision.refusals.map(\.kind) == [.unreachable])
    }

    @Test func `a host that only an earlier release has managed cannot leave with running containers`() throws {
        let decision = try decide(running(replicas: 1), ["a": []]) { state, _ in
            state.nodes = SwarmSample.roster(of: ["a"]).identify(state.nodes)
        }
        #expect(decision.obstacles.count == 1)
    }

    @Test func `copies and pins come before the hosts change, and the plan lists them once`() throws {
        let copy = try #require(try decide(service(), ["a": [container()]], at: .first).actions.first)
        let again = try decide(service(), ["a": [container()]]) { state, _ in state.planned = [copy.id] }
        #expect(again.actions.isEmpty)
        let containers = ["b": [try container(isAnonymous: false)]]
        let writer = try decide(
            keys: "volumes: ['/srv/x:/data']",
            hosts: 2,
            service(source: "/srv/x"),
            containers,
            at: .first
        )
        #expect(writer.actions.map(\.node) == ["id-b"] && writer.actions.map(\.needsConstraint) == [true])
        var design = Fixtures.design(Fixtures.estate(hosts: 1))
        design.stacks = [Stack(name: "site", text: "")]
        guard case .step(_, let step) = AllSystems.blueprint(design).stages[0] else {
            Issue.record("the first stage is the hosts'")
            return
        }
        #expect(step is VolumeTakeover && step.isPrerequisite)
    }

    @Test func `a service without a digest restarts with the image that it runs`() throws {
        var deployed = try service()
        deployed.spec.taskTemplate?.containerSpec?.image = "a:1"
        let images: [Docker.Image] = try decoded(#"[{"Id":"sha256:1","RepoDigests":["b@sha256:3","a@sha256:2"]}]"#)
        let decision = try decide(deployed, ["a": [container()]]) { state, _ in state.images = images }
        let arguments: [String] = try #require(decision.actions.first).stop.arguments
        #expect(arguments.contains("a:1@sha256:2") && arguments.contains("--no-resolve-image"))
    }

    @Test func `the plan names a volume that a takeover sets aside`() throws {
        let decision = try decide(service(), ["a": [container()]], volumes: ["a": [volume]])
        #expect(decision.warnings.count == 1 && decision.warnings[0].contains("\(volume)_before_"))
    }

    @Test func `an interrupted takeover blocks nothing else, and ends with its host or its service`() throws {
        let stopped = try interrupted()
        let first = try decide(hosts: 2, stopped, [:], at: .first)
        let silent = try decide(hosts: 2, stopped, [:], at: .resumption) { _, design in design.facts["b"] = nil }
        let removed = try decide(hosts: 2, stopped, [:], at: .resumption) { _, design in design.stacks[0].services = []
        }
        #expect(
            first.actions.isEmpty && silent.actions.isEmpty && silent.refusals.count == 1 && removed.actions.isEmpty
        )
        let lost = try #require(try decide(stopped, [:], at: .resumption).actions.first)
        #expect(lost.moves.isEmpty && lost.change.caution == "it starts without its files on b")
    }

    @Test func `a constraint or a removal that separates a service from its image volume is refused`() throws {
        let key = FilesLabel.key(of: "site_app")
        let excluded = try decide(hosts: 2, pinned(), [:]) { state, design in
            state.nodes[1].spec?.labels?[key] = FilesLabel.value
            design.stacks[0].services[0].constraints = ["node.labels.\(Labels.host)==a"]
        }
        let whats: [String] = excluded.obstacles.map(\.what)
        #expect(whats == ["the files of site_app are on b, which its placement constraints exclude"])
        let left = try decide(pinned(), [:]) { state, _ in state.nodes[1].spec?.labels?[key] = FilesLabel.value }
        #expect(left.obstacles.map(\.what) == ["the files of site_app are on a host that has left the estate"])
    }

    @Test func `the rollback of a deployment mounts the image volume that it took away`() throws {
        let former = try #require(AddedVolumes(mountedBy: [try pinned()]))
        var spec: JSONValue = ["Name": "site_app"]
        former.write(into: &spec, of: try service(), isRollback: true)
        let sources: [String] = spec["TaskTemplate"]["ContainerSpec"]["Mounts"].items.compactMap { $0["Source"].text }
        #expect(sources == [volume] && spec["TaskTemplate"]["Placement"]["Constraints"].items.count == 1)
    }

    @Test func `a restore point has each replica's image volume, and refuses a rollback without host data`() throws {
        let source: String? = ImageVolume(service: "site_app", path: "/data")?.source(replicas: 2)
        var deployed = try service(replicas: 2, source: source?.replacing("\"", with: "\\\""))
        #expect(RestorePoint.volumes(writtenBy: [deployed], among: []) == [volume, "\(volume).2"])
        var point = RestorePoint(time: Date(timeIntervalSince1970: 0))
        point.noteOmissions(of: [deployed])
        #expect(point.refusalOfRollback(of: "site_app", in: "site", by: "") == nil)
        deployed.spec.labels?[Labels.hostData] = #"["/srv/wiki"]"#
        point.noteOmissions(of: [deployed])
        #expect(point.refusalOfRollback(of: "site_app", in: "site", by: "")?.what.hasSuffix("lacks /srv/wiki") == true)
    }

    @Test func `renaming a stack warns of its image volumes`() throws {
        var design = Fixtures.design(Fixtures.estate(hosts: 1))
        var deployed = try service(source: volume)
        deployed.spec.labels?[Labels.estate] = design.estate.name
        let heir = Stack.Service(name: "app", image: "a", replicas: 1, configuration: "")
        design.stacks = [Stack(name: "blog", text: "", services: [heir])]
        let warnings = VolumeRenames(design: design, services: [deployed]).warnings(for: design.stacks[0], present: nil)
        #expect(warnings.count == 1 && warnings[0].contains(volume))
    }
}
