import FoundationEssentials
import Hosts
import Planning

/// Starts, stops and opens a shell on one kind of lab host: a container or a virtual machine.
protocol HostPower: Sendable {
    var lab: Lab { get }
    var paths: LabPaths { get }

    /// Boots a host that is off, and waits until its system runs.
    func start(_ host: LabHost) async throws
    /// Simulates a power cut. The network links go down first, so that no connection is closed cleanly.
    func kill(_ host: LabHost) async throws
    /// Kills a host and releases its network interfaces and other resources. Its directory remains.
    func remove(_ host: LabHost) async throws
    /// The process that lives as long as the host has power, or nil when the host is off.
    func process(of host: LabHost) async throws -> Int32?
    /// Whether the host's systemd has started all units, successfully or not.
    func isRunning(_ host: LabHost) async throws -> Bool
    /// Returns the command that runs `words` as root on a host without using its networks. If `words` is empty, it
    /// opens a login shell.
    func shell(on host: LabHost, process: Int32, words: [String], term: String) -> Command
}

extension Lab {
    func power(of host: LabHost, paths: LabPaths) -> any HostPower {
        guard let machines = virtualMachines, machines.hosts.contains(host.name) else {
            return ContainerPower(lab: self, paths: paths)
        }
        return VirtualPower(lab: self, paths: paths, machines: machines)
    }
}

extension HostPower {
    /// Erases the spare disk of a powered-off host, or the whole host. In the latter case, it gets a new SSH host key.
    func renew(_ host: LabHost, _ part: LabHostPart) async throws {
        guard try await process(of: host) == nil else {
            throw Failure(.invalid, "the host is running", host: host.name, next: "trivet lab kill \(host.name)")
        }
        let place = paths.host(host.name, of: lab.name)
        try await remove(host)
        try await Shell.check(BaseCommands.remove(part == .disk ? place.disk : place.directory))
        try FileManager.default.createDirectory(atPath: place.directory, withIntermediateDirectories: true)
    }

    /// Creates the host's spare disk if it is missing.
    func makeDisk(_ place: HostPaths) async throws {
        guard !FileManager.default.fileExists(atPath: place.disk) else { return }
        try Data().write(to: URL(filePath: place.disk))
        try await Shell.check(BootCommands.diskSize(place, lab.disk))
    }

    func waitUntilRunning(_ host: LabHost, within timeout: Duration, every pause: Duration) async throws {
        let place = paths.host(host.name, of: lab.name)
        try await Stopwatch().poll(within: timeout, every: pause) {
            try await isRunning(host) ? .done(()) : .waiting(nil)
        } late: { _ in
            throw Failure(
                .timeout,
                "the host did not finish booting in time",
                words: console(place),
                next: "read \(place.console)"
            )
        }
    }

    /// The last lines that the host wrote to its console.
    func console(_ place: HostPaths) -> String {
        let data = FileManager.default.contents(atPath: place.console) ?? Data()
        return Failure.tail(String(decoding: data.suffix(4000), as: UTF8.self))
    }
}

extension CommandResult {
    /// Whether this output of `systemctl is-system-running` says that the boot has ended.
    var saysBooted: Bool { ["running", "degraded"].contains(output.filter { !$0.isNewline }) }
}

/// The part of a lab host to replace.
package enum LabHostPart: Sendable {
    case machine, disk
}
