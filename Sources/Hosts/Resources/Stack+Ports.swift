import Engines
import Escaping
import Estate
import Planning

/// Fixed ports of the hosts that are to become ports that Docker chooses.
extension Stack {
    /// Of one that is published twice, the port that Docker chooses counts.
    static func ports(_ ports: [Docker.Task.Port]) -> [String: Int] {
        let own = ports.filter { $0.mode == "host" }
        return Dictionary(own.map { ("\($0.target ?? 0)/\($0.transport ?? "tcp")", $0.published ?? 0) }) { min($0, $1) }
    }

    /// Swarm would keep the fixed port, and a new task that starts before the old one has ended finds no host for it. So the service
    /// publishes nothing there for a moment.
    func freePorts(_ there: [Observed.Service], report: Reporter) async throws {
        for service in services {
            guard let old = there.first(where: { $0.name == service.name }) else { continue }
            let fixed = service.portsToFree(in: old)
            guard !fixed.isEmpty else { continue }
            await report("freeing \(fixed.compactMap { old.ports?[$0] }.map { "port \($0)" }.joined(separator: ", "))")
            try await Shell.check(withdrawal(of: fixed, from: service.name))
            try await settle(service.name) { ports in fixed.allSatisfy { ports[$0] == nil } }
            // Published again before anything else changes: what the deployment may be rolled back to has a way for its routes.
            try await Shell.check(publication(of: fixed, by: service.name))
            try await settle(service.name) { ports in fixed.allSatisfy { ports[$0] == 0 } }
        }
    }

    /// Forced: a task that waits for the fixed port is otherwise taken for one of the new kind, and waits on.
    func withdrawal(of ports: [String], from service: String) -> Command {
        update(service, ["--force"] + ports.flatMap { ["--publish-rm", Self.option($0)] })
    }

    func publication(of ports: [String], by service: String) -> Command {
        update(service, ports.flatMap { ["--publish-add", Self.option($0)] })
    }

    private func update(_ service: String, _ options: [String]) -> Command {
        Command("docker", ["service", "update", "--quiet", "--detach"] + options + ["\(name)_\(service)"])
    }

    private static func option(_ port: String) -> String {
        let parts = port.splitBytes(at: "/")
        return "target=\(parts[0]),protocol=\(parts[1]),mode=host"
    }

    /// Swarm's allocator looks at the newest form of a service alone: one that publishes again too soon keeps its port.
    private func settle(_ service: String, _ isSettled: ([String: Int]) -> Bool) async throws {
        for _ in 0..<100 {
            if isSettled(try await deployed().first { $0.name == service }?.ports ?? [:]) { return }
            try await Task.sleep(for: .milliseconds(100))
        }
        throw Failure(
            .timeout,
            "Swarm does not change the ports of \(name)_\(service)",
            next: "read `journalctl -u docker` on the host, then run the same command again"
        )
    }
}
