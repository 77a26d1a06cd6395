import FoundationEssentials
import Glibc
import Hosts
import Planning

/// Runs lab hosts as virtual machines of QEMU, each with Debian's own kernel.
struct VirtualPower: HostPower {
    let lab: Lab
    let paths: LabPaths
    let machines: VirtualMachines

    private var image: ImagePaths { ImagePaths(directory: paths.base(machines.image)) }

    /// Tests whether KVM can run the image's kernel. Some virtual servers have `/dev/kvm` but cannot boot a guest.
    static func accelerator(for image: ImagePaths) async -> VirtualMachines.Accelerator {
        guard FileManager.default.fileExists(atPath: "/dev/kvm") else { return .emulation }
        let result = try? await Shell.run(QEMUCommands.probeKVM(image))
        return result?.output.contains(QEMUCommands.probeSuccess) == true ? .kvm : .emulation
    }

    func start(_ host: LabHost) async throws {
        let place = paths.host(host.name, of: lab.name)
        let lock = try await FileLock.take(place.lock)
        defer { lock.release() }
        if process(of: host) == nil {
            try await makeSystemDisk(host, place)
            try await makeDisk(place)
            try await unplug(host)
            for command in NetworkCommands.plugTaps(host) { try await Shell.check(command) }
            let boot = QEMUCommands.boot(host, place, image: image, machines: machines)
            try await Shell.check(boot, what: "starting QEMU failed")
        }
        try await waitUntilRunning(host, within: .seconds(180 * machines.timeoutFactor), every: .seconds(2))
    }

    func kill(_ host: LabHost) async throws {
        for side in Side.allCases { _ = try await Shell.run(NetworkCommands.cable(host, side, up: false)) }
        guard let pid = process(of: host) else { return }
        Processes.end(pid)
        // Poll the threads, because QEMU's command line vanishes before it has closed its disks and TAP devices.
        try await Stopwatch().poll(within: .seconds(30), every: .milliseconds(100)) {
            Processes.hasThreads(pid) ? .waiting(nil) : .done(())
        } late: { _ in
            throw Failure(.timeout, "QEMU (process \(pid)) did not exit after it was killed", host: host.name)
        }
    }

    func remove(_ host: LabHost) async throws {
        try await kill(host)
        try await unplug(host)
    }

    func process(of host: LabHost) -> Int32? {
        Processes.running { words in
            words.first?.hasSuffix(QEMUCommands.program) == true && words.contains(host.machine[...])
        }
        .first
    }

    func isRunning(_ host: LabHost) async throws -> Bool {
        guard process(of: host) != nil else { return false }
        let words = ["systemctl", "is-system-running"]
        let command = QEMUCommands.shell(host, key: paths.key(lab.name), words: words, hasTerminal: false)
        return (try? await Shell.run(command))?.saysBooted ?? false
    }

    func shell(on host: LabHost, process: Int32, words: [String], term: String) -> Command {
        let hasTerminal = isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1
        return QEMUCommands.shell(host, key: paths.key(lab.name), words: words, hasTerminal: hasTerminal)
    }

    private func unplug(_ host: LabHost) async throws {
        for command in NetworkCommands.unplug(host) { _ = try await Shell.run(command) }
    }

    /// Copies the base image and configures it for the host. The copy is renamed last, so an interrupted run starts
    /// over.
    private func makeSystemDisk(_ host: LabHost, _ place: HostPaths) async throws {
        guard !FileManager.default.fileExists(atPath: place.systemDisk) else { return }
        let draft = place.systemDisk + ".draft"
        try await Shell.check(BaseCommands.copy(image.systemDisk, to: draft))
        try await FirstBootSetup(lab: lab, paths: paths).configureVirtualMachine(host)
        try await Shell.check(QEMUCommands.writeInitialFiles(disk: draft, from: place.root))
        try FileManager.default.moveItem(atPath: draft, toPath: place.systemDisk)
    }
}
