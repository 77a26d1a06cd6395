import Engines
import Escaping
import Estate
import Planning

/// Switches services from fixed host ports to ports that Docker assigns.
extension Stack {
    /// Maps each container port, such as `80/tcp`, to its host port, or to 0 if Docker assigns one. If a port is
    /// published both ways, 0 wins.
    static func ports(_ ports: [Docker.Task.Port]) -> [String: Int] {
        let own = ports.filter { $0.mode == "host" }
        return Dictionary(own.map { ("\($0.target ?? 0)/\($0.transport ?? "tcp")", $0.published ?? 0) }) { min($0, $1) }
    }

    /// Briefly unpublishes fixed host ports that become dynamic. Otherwise Swarm would keep the fixed port, and could
    /// not schedule a new task while the old one still runs.
    func freePorts(_ there: [Observed.Service], report: Reporter) async throws {
        for service in services {
            guard let old = there.first(where: { $0.name == service.name }) else { continue }
            let fixed = service.portsToFree(in: old)
            guard !fixed.isEmpty else { continue }
            await report("freeing \(fixed.compactMap { old.ports?[$0] }.map { "port \($0)" }.joined(separator: ", "))")
            try await Shell.check(withdrawal(of: fixed, from: service.name))
            try await settle(service.name) { ports in fixed.allSatisfy { ports[$0] == nil } }
            // Publish the port again before deploying, so that routes still work after a rollback.
            try await Shell.check(publication(of: fixed, by: service.name))
            try await settle(service.name) { ports in fixed.allSatisfy { ports[$0] == 0 } }
        }
    }

    /// The command that unpublishes ports. Without `--force`, a task that waits for the fixed port would count as up to
    /// date and keep waiting.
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

    /// Waits until Swarm has applied a port change. Its allocator sees only the newest spec, so a service that
    /// publishes again too soon keeps its old port.
    private func settle(_ service: String, _ isSettled: ([String: Int]) -> Bool) async throws {
        for _ in 0..<100 {
            if isSettled(try await deployed().first { $0.name == service }?.ports ?? [:]) { return }
            try await Task.sleep(for: .milliseconds(100))
        }
        throw Failure(
            .timeout,
            "timed out waiting for Swarm to change the ports of \(name)_\(service)",
            next: "read `journalctl -u docker` on the host, then run the same command again"
        )
    }
}
