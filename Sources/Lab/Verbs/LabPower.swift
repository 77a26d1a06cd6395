import FoundationEssentials
import Hosts
import Planning

/// Starts, powers off and disconnects lab hosts in parallel. A failure on one host does not interrupt the others.
package struct LabPower: Sendable {
    let lab: Lab
    let paths: LabPaths
    let progress: LabOutput

    package init(lab: Lab, paths: LabPaths, progress: LabOutput) {
        self.lab = lab
        self.paths = paths
        self.progress = progress
    }

    /// Replaces powered-off hosts with new machines, or replaces only their spare disks.
    package func renew(_ hosts: [LabHost], _ part: LabHostPart) async throws {
        try await each(hosts, failing: "could not be renewed") { host in
            try await power(of: host).renew(host, part)
            progress.say("\(host.name) \(part == .disk ? "now has an empty disk" : "is a new machine")")
        }
    }

    /// Boots the hosts that are off. It first recreates the lab's networks if they are missing.
    package func start(_ hosts: [LabHost]) async throws {
        for base in lab.bases.map(paths.base) where !FileManager.default.fileExists(atPath: base) {
            throw Failure(
                .failed,
                "the base system \(base) is missing",
                next: "run `trivet lab down --name \(lab.name)`, then recreate the lab with `trivet lab up`"
            )
        }
        try await LabNetworkSetup(network: lab.network, paths: paths).setUp()
        try await LabAuthority(lab: lab, paths: paths).start()
        if let problem = try await LabProxy(lab: lab, paths: paths).start() {
            progress.say("cannot start the local proxy for the lab's sites: \(problem)")
        }
        try await join(hosts)
        try await each(hosts, failing: "did not start") { host in
            guard try await !power(of: host).isRunning(host) else { return }
            try await progress.step("booting \(host.name)") { try await power(of: host).start(host) }
        }
    }

    package func kill(_ hosts: [LabHost]) async throws {
        try await each(hosts, failing: "could not be powered off") { host in
            try await power(of: host).kill(host)
            progress.say("\(host.name) is powered off")
        }
    }

    package func cable(_ hosts: [LabHost], _ sides: [Side], up: Bool) async throws {
        if up, sides.contains(.inside) { try await join(hosts) }
        try await each(hosts, failing: "could not be reached") { host in
            // If a powered-off host's links came up, this machine's kernel would respond at the host's addresses.
            guard try await power(of: host).process(of: host) != nil else {
                throw Failure(.invalid, "the host is off", host: host.name, next: "trivet lab start \(host.name)")
            }
            for side in sides { try await Shell.check(NetworkCommands.cable(host, side, up: up)) }
            if lab.network.isRented, sides.contains(.inside), !up {
                try await Shell.check(
                    NetworkCommands.links(lab.network, lab.members.filter { $0 != host }.map { (host, $0) })
                )
            }
            let what = sides.map { $0 == .inside ? "private" : "outside" }.joined(separator: " and ")
            progress.say("\(host.name): \(what) cable \(up ? "plugged in" : "pulled")")
        }
    }

    /// Blocks private network traffic between `hosts` and `others`. The remaining hosts can still reach both groups.
    package func part(_ hosts: [LabHost], from others: [LabHost]) async throws {
        let pairs = hosts.flatMap { host in others.filter { $0 != host }.map { (host, $0) } }
        try await Shell.check(NetworkCommands.links(lab.network, pairs))
        for (host, other) in pairs {
            progress.say("\(host.name) and \(other.name) can no longer reach each other on the private network")
        }
    }

    /// Removes every network partition between these hosts and the other hosts of the lab.
    private func join(_ hosts: [LabHost]) async throws {
        let pairs = hosts.flatMap { host in lab.members.filter { $0 != host }.map { (host, $0) } }
        guard !pairs.isEmpty, try await Shell.run(NetworkCommands.showLinks(lab.network)).succeeded else { return }
        try await Shell.check(NetworkCommands.links(lab.network, pairs, apart: false))
    }

    private func power(of host: LabHost) -> any HostPower { lab.power(of: host, paths: paths) }

    private func each(
        _ hosts: [LabHost],
        failing: String,
        _ body: @escaping @Sendable (LabHost) async throws -> Void
    ) async throws {
        let failures = await withTaskGroup(of: Failure?.self) { group in
            for host in hosts {
                group.addTask {
                    do {
                        try await body(host)
                        return nil
                    } catch {
                        return Failure.of(error).on(host.name)
                    }
                }
            }
            return await group.reduce(into: [Failure]()) { all, failure in if let failure { all.append(failure) } }
        }
        if failures.count == 1, let failure = failures.first { throw failure }
        guard failures.isEmpty else {
            let words = failures.sorted { ($0.host ?? "") < ($1.host ?? "") }.map(\.description)
            throw Failure(
                .failed,
                "\(failures.count) of \(hosts.count) hosts \(failing)",
                words: words.joined(separator: "\n"),
                next: failures.first?.next
            )
        }
    }
}
