import Estate
import FoundationEssentials
import Planning
import Testing

@testable import Lab

@Suite struct VirtualMachineTests {
    private let system = BaseSystem(release: .trixie, kind: .prepared)

    private func lab(_ accelerator: VirtualMachines.Accelerator) throws -> Lab {
        var lab = Lab(name: try LabName("try"), number: 3, system: system, disk: "8G", hosts: ["kestrel", "merlin"])
        lab.virtualMachines = VirtualMachines(
            hosts: ["merlin"],
            image: "image",
            accelerator: accelerator,
            memory: 2048,
            processors: 1
        )
        return lab
    }

    private let estate = """
        estate: try
        hosts:
          kestrel: { ssh: a, address: 10.0.0.2, disks: [/dev/sdb] }
          merlin: { ssh: b, address: 10.0.0.3, disks: [/dev/sdb] }

        """

    @Test(arguments: [(VirtualMachines.Accelerator.emulation, 4), (.kvm, 1)])
    func `only an emulated lab stretches its estate's timeouts`(accelerator: VirtualMachines.Accelerator, factor: Int)
        throws
    {
        let lab = try lab(accelerator)
        for text in [EstateRewrite.minimal(lab), try EstateRewrite.rewrite(estate, for: lab)] {
            #expect(EstateReader.read(text, file: "trivet.yaml").value?.timeoutFactor == factor)
        }
    }

    @Test func `an estate's own timeout factor stays`() throws {
        let text = try EstateRewrite.rewrite(estate + "timeout_factor: 9\n", for: try lab(.emulation))
        #expect(EstateReader.read(text, file: "trivet.yaml").value?.timeoutFactor == 9)
    }

    @Test func `containers keep the time for the virtual machines beside them`() throws {
        var lab = try lab(.kvm)
        #expect(lab.members.map(lab.clockSettings) == ["local stratum 8 orphan\n", nil])
        lab.virtualMachines = nil
        #expect(lab.members.map(lab.clockSettings) == [nil, nil])
    }

    @Test func `a virtual machine's disk has a stable name`() throws {
        let text = try EstateRewrite.rewrite(estate, for: try lab(.kvm))
        let disks = EstateReader.read(text, file: "trivet.yaml").value?.hosts.flatMap(\.disks)
        #expect(disks == ["/dev/vdb", "/dev/disk/by-id/virtio-trivet-lab-data"])
    }

    @Test func `QEMU uses the cables that cut and heal switch`() throws {
        let lab = try lab(.kvm)
        let host = lab.members[1]
        let boot = QEMUCommands.boot(
            host,
            HostPaths(directory: "/lab/merlin"),
            image: ImagePaths(directory: "/image"),
            machines: try #require(lab.virtualMachines)
        )
        for side in Side.allCases { #expect(boot.description.contains("tap,ifname=\(host.cable(side)),")) }
        #expect(boot.arguments.starts(with: ["-accel", "kvm"]))
    }

    @Test func `the shell of a virtual machine passes each word on unchanged`() throws {
        let shell = QEMUCommands.shell(
            try lab(.kvm).members[1],
            key: "/key",
            words: ["echo", "a b"],
            hasTerminal: false
        )
        #expect(shell.arguments.suffix(2) == ["root@127.77.3.2", "echo 'a b'"])
    }

    @Test func `a virtual machine that is not among the hosts is refused`() {
        var request = LabRequest(name: nil, source: nil, count: 1, system: system, disk: "8G")
        request.virtualHosts = ["merlin"]
        let failure = #expect(throws: Failure.self) { try request.hosts() }
        #expect(failure?.kind == .invalid)
    }

    @Test func `a lab of the released version opens`() throws {
        let stored = """
            { "base": "trixie-prepared-1", "disk": "8G", "hosts": ["kestrel"], "name": "try", "number": 1,
              "system": { "kind": "prepared", "release": "trixie" } }
            """
        #expect(try JSONDecoder().decode(Lab.self, from: Data(stored.utf8)).bases == ["trixie-prepared-1"])
    }
}
