import FoundationEssentials
import Hosts
import Planning

/// Starts hosts, and takes power or cables from them: several at once, each to its end.
package struct LabPower: Sendable {
    /// What of a host can be replaced.
    package enum Part: Sendable {
        case machine, disk
    }

    let lab: Lab
    let paths: LabPaths
    let talk: LabOutput

    package init(lab: Lab, paths: LabPaths, talk: LabOutput) {
        self.lab = lab
        self.paths = paths
        self.talk = talk
    }

    /// New machines or new disks for hosts that are off.
    package func renew(_ hosts: [LabHost], _ part: Part) async throws {
        try await each(hosts, failing: "could not be renewed") { host in
            try await power(of: host).renew(host, part)
            talk.say("\(host.name) is \(part == .disk ? "the same with an empty disk" : "a new machine")")
        }
    }

    /// Boots those that are off, after laying the network if the machine has lost it.
    package func start(_ hosts: [LabHost]) async throws {
        for base in lab.bases.map(paths.base) where !FileManager.default.fileExists(atPath: base) {
            throw Failure(
                .failed,
                "the base system \(base) is gone",
                next: "trivet lab down --name \(lab.name), then make it again: trivet lab up"
            )
        }
        try await LabCabling(network: lab.network, paths: paths).lay()
        try await LabAuthority(lab: lab, paths: paths).start()
        if let problem = try await LabProxy(lab: lab, paths: paths).start() {
            talk.say("no port of this machine leads to the lab's sites: \(problem)")
        }
        try await join(hosts)
        try await each(hosts, failing: "did not start") { host in
            guard try await !power(of: host).isRunning(host) else { return }
            try await talk.step("booting \(host.name)") { try await power(of: host).start(host) }
        }
    }

    package func kill(_ hosts: [LabHost]) async throws {
        try await each(hosts, failing: "could not be powered off") { host in
            try await power(of: host).kill(host)
            talk.say("\(host.name) is without power")
        }
    }

    package func cable(_ hosts: [LabHost], _ sides: [Side], up: Bool) async throws {
        if up, sides.contains(.inside) { try await join(hosts) }
        try await each(hosts, failing: "could not be reached") { host in
            // The machine would answer in the name of a host without power, once its cables are in.
            guard try await power(of: host).process(of: host) != nil else {
                throw Failure(.invalid, "the host is off", host: host.name, next: "trivet lab start \(host.name)")
            }
            try await HostCables.set(host, sides, up: up)
            let what = sides.map { $0 == .inside ? "private" : "outside" }.joined(separator: " and ")
            talk.say("\(host.name): \(what) cable \(up ? "plugged in" : "pulled")")
        }
    }

    /// Two hosts do not see each other over the private network; the others see both.
    package func part(_ hosts: [LabHost], from others: [LabHost]) async throws {
        let pairs = hosts.flatMap { host in others.filter { $0 != host }.map { (host, $0) } }
        try await Shell.check(NetworkCommands.links(lab.network, pairs))
        for (host, other) in pairs { talk.say("\(host.name) and \(other.name) do not see each other") }
    }

    /// Undoes ``part(_:from:)``, whatever the host was cut off from.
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
