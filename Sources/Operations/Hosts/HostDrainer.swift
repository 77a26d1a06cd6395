import AgentAPI
import Engines
import Estate
package import Planning
import Platform
import Systems

/// Drains one host of the Swarm, as ``HostDrain`` says, and makes it active again.
package struct HostDrainer: Sendable {
    private let hosts: any HostAccess
    private let host: String
    private let node: SwarmNode
    private let manager: SwarmManager
    private let time: Stopwatch

    /// - Throws: ``Failure`` when the host is not in the Swarm or no manager can speak for it.
    package static func find(
        _ host: String,
        among hosts: any HostAccess,
        time: Stopwatch = Stopwatch()
    ) async throws -> HostDrainer {
        let seen = await SwarmState.read(hosts)
        guard let manager = SwarmState.manager(among: hosts, seen: seen),
            let nodes = seen.values.lazy.compactMap({ $0.member?.nodes }).first
        else {
            throw Failure(.unreachable, "no Swarm manager with a quorum can be seen", next: "trivet status")
        }
        if !hosts.reachable.contains(host), let failure = hosts.failures.first(where: { $0.host == host }) {
            throw failure
        }
        guard let id = seen[host]?.member?.node, let node = nodes.first(where: { $0.id == id }) else {
            throw Failure(.refused, "the host is not part of the Swarm", host: host, next: "trivet apply")
        }
        return HostDrainer(
            hosts: hosts,
            host: host,
            node: node,
            manager: SwarmManager(manager, of: hosts),
            time: time
        )
    }

    package var isDrained: Bool { node.isDrained }

    /// Why it should not be drained now, as the estate's agents see it.
    package func refusal() async throws -> Failure? {
        let status = try await hosts.ask(StatusAPI.estate, of: [manager.host], within: 20)
        return HostDrain.refusal(
            of: host,
            status: status,
            volumes: try await hosts.ask(VolumesAPI.estate, of: [manager.host], within: 20)
        )
    }

    /// Drains it and waits until what ran there runs elsewhere.
    ///
    /// - Returns: containers that still run there, since Swarm has no part in them.
    package func drain(timeout: Duration, report: Reporter) async throws -> [String] {
        var last = HostDrain.Seen(isDrained: node.isDrained)
        return try await time.poll(
            within: timeout,
            every: .milliseconds(300),
            telling: { await report("waiting for \($0)") }
        ) {
            // A leader that goes away with its tasks' end keeps nobody from asking again.
            guard let seen = try? await look() else { return .waiting(nil) }
            last = seen
            switch HostDrain.next(seen) {
            case .drain:
                do { try await set("drain") } catch let failure as Failure where failure.isLostAnswer {}
                return .waiting(nil)
            case .done: return .done(await rest())
            case .wait(let what): return .waiting(what)
            }
        } late: { _ in
            throw await unfinished(last)
        }
    }

    /// What runs elsewhere stays there. A reboot that was begun is over with it: what it told Ceph is taken back.
    ///
    /// - Parameter hasCeph: whether the estate keeps its files on Ceph.
    package func resume(hasCeph: Bool) async throws {
        if hasCeph, await CephMonitors.cluster(through: hosts)?.held.contains(host) ?? false {
            try await CephMonitors.order([HostCephState.holding(host, false)], through: hosts)
        }
        guard try await isRebooting() else { return try await set("active") }
        let result = try await manager.change(HostReboot.finish(node: node.id, resuming: true))
        guard result.succeeded else { throw refused("active", result) }
    }

    /// Whether a reboot of it was begun and has not ended.
    package func isRebooting() async throws -> Bool {
        try await manager.listing { _ in false }.nodes.contains { $0.id == node.id && HostReboot.note(of: $0) != nil }
    }

    private func look() async throws -> HostDrain.Seen? {
        let swarm = try await manager.listing()
        guard let current = swarm.nodes.first(where: { $0.id == node.id }) else { return nil }
        var seen = HostDrain.read(current, in: swarm)
        // What Swarm lists on a host that is down does not end before it is back.
        if !current.isReady { seen.running = [] }
        return seen
    }

    private func set(_ availability: String) async throws {
        let result = try await manager.change(HostDrain.setting(availability, of: node.id))
        guard result.succeeded else { throw refused(availability, result) }
    }

    private func refused(_ availability: String, _ result: CommandResult) -> Failure {
        Failure(
            .refused,
            "Swarm does not make it \(availability)",
            host: host,
            words: Failure.tail(result.errors),
            next: "read `journalctl -u docker` on \(manager.host), then run the same command again"
        )
    }

    private func rest() async -> [String] {
        guard hosts.reachable.contains(host) else { return [] }
        let listing = Command("docker", ["ps", "--format", "{{.Names}}"], timeout: 20)
        return ((try? await hosts.run(listing, on: host).lines) ?? []).filter { !$0.hasPrefix(Docker.Anchor.name) }
    }

    private func unfinished(_ seen: HostDrain.Seen) async -> Failure {
        let services = seen.short.compactMap { $0.split(separator: " ").first.map(String.init) }
        let words = (try? await manager.listing { services.contains($0.spec.name) }).map(HostDrain.complaints) ?? []
        let left = seen.running.map { "\($0) still runs there" } + seen.short.map { "\($0) runs elsewhere" }
        return Failure(
            .timeout,
            "it is drained, and not all has moved yet: \(left.joined(separator: ", "))",
            host: host,
            words: words.joined(separator: "\n"),
            next: "`trivet host drain \(host)` waits on; `trivet host resume \(host)` takes it back"
        )
    }
}
