import Estate
import Planning
import Platform
import Systems
import Testing

@Suite struct CephFSClientTests {
    private func design(_ keys: String, hasCeph: Bool = true, allowsTracing: Bool = true) throws -> Design {
        let text = "estate: tern\nhosts: { a: a }\nstorage: { \(keys) }\n"
        var estate = Fixtures.estate(hosts: 3)
        estate.storage = try #require(EstateReader.read(text, file: "trivet.yaml").value).storage
        estate.storage.engine = .ceph
        var design = Fixtures.design(estate)
        design.facts["a"]?.kernelHasCeph = hasCeph
        design.facts["a"]?.kernelAllowsTracing = allowsTracing
        return design
    }

    private func onARM(_ design: Design) -> Design {
        var design = design
        design.facts["a"]?.architecture = "arm64"
        return design
    }

    private func resources(_ design: Design) -> [Resource] {
        VolumesSystem.resources(for: design.estate.hosts[0], in: design)
    }

    private func mount(_ design: Design) throws -> Mount {
        let mounts = resources(design).compactMap { resource in
            if case .mount(let mount) = resource { mount } else { nil }
        }
        return try #require(mounts.first)
    }

    private func obstacles(_ design: Design) -> [Failure] {
        resources(design).compactMap { resource in
            let step = Plan.Step(
                host: "a",
                system: VolumesSystem.name,
                resource: resource.id,
                change: Change(.create, ""),
                stage: 0
            )
            return VolumesSystem.obstacle(to: step, on: design.estate.hosts[0], in: design)
        }
    }

    @Test(arguments: [
        ("", "ceph", true), ("client: kernel", "ceph", true), ("fsync_guard: off", "ceph", false),
        ("client: fuse", "fuse.ceph-fuse", false),
    ])
    func `the keys choose the client and the guard`(keys: String, type: String, isGuarded: Bool) throws {
        let design = try design(keys)
        #expect(try mount(design).type == type)
        #expect(resources(design).map(\.id).contains(FsyncGuard.unitID) == isGuarded)
    }

    @Test(arguments: [true, false])
    func `switching the guard off leaves the mount as it is`(allowsTracing: Bool) throws {
        let before = try mount(design("", allowsTracing: allowsTracing))
        #expect(try mount(design("fsync_guard: off", allowsTracing: allowsTracing)).text == before.text)
    }

    @Test func `hosts change their client one at a time`() throws {
        let change = try mount(design("client: fuse")).change(
            from: Mount.Observed(type: "ceph", saved: ""),
            in: PlanContext()
        )
        #expect(change?.oneAtATime == true)
    }

    @Test func `the kernel's client runs unguarded only if the estate file says so`() throws {
        #expect(obstacles(try design("client: kernel", allowsTracing: false)).map(\.next) == [FsyncGuard.alternatives])
        #expect(obstacles(try design("client: kernel, fsync_guard: off", allowsTracing: false)).isEmpty)
    }

    @Test func `the kernel's client is refused on a kernel without one`() throws {
        #expect(obstacles(try design("client: kernel", hasCeph: false, allowsTracing: false)).count == 1)
    }

    @Test(arguments: ["bookworm", "trixie"]) func `only x86 hosts install ceph-fuse`(release: String) {
        let x86 = Set(AllSystems.packages(for: release, on: .amd64))
        #expect(x86.subtracting(AllSystems.packages(for: release, on: .arm64)) == ["ceph-fuse"])
    }

    @Test func `an ARM host mounts with the kernel's client`() throws {
        let guarded = onARM(try design(""))
        let unguarded = onARM(try design("fsync_guard: off", allowsTracing: false))
        for design in [guarded, unguarded] {
            #expect(try mount(design).type == "ceph")
            #expect(obstacles(design).isEmpty)
        }
    }

    @Test func `an ARM host that would need ceph-fuse is refused in the plan`() throws {
        let designs = [
            try design("client: fuse"), try design("", hasCeph: false), try design("", allowsTracing: false),
        ]
        for design in designs.map(onARM) {
            #expect(obstacles(design).map { $0.what.hasSuffix("Debian has no ceph-fuse for arm64") } == [true])
        }
    }

    @Test func `the guard restarts without limit`() throws {
        let units = resources(try design("")).compactMap { resource -> String? in
            guard case .file(let file) = resource, file.path.hasSuffix(FsyncGuard.unit) else { return nil }
            return file.content.shown
        }
        #expect(units.first?.contains("\nStartLimitIntervalSec=0\n") == true)
    }
}
