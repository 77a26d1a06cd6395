import Estate
import Planning
import Platform
import Systems
import Workspace

/// Drains a host, or makes it active again.
package struct HostAvailability: Workflow {
    package let context: OperationContext
    let name: String

    package init(_ context: OperationContext, name: String) {
        self.context = context
        self.name = name
    }

    package func drain(force: Bool, timeout: Int) async throws {
        try await change(workspace.estate().chosen(name).name, by: "trivet host drain") { sessions in
            let drainer = try await HostDrainer.find(name, among: sessions.reconnecting)
            let stopped = try await permit(drainer, force: force)
            let left = try await drainer.drain(timeout: .seconds(timeout)) { line in say("\(name)  \(line)") }
            if try workspace.estate().postgres != nil {
                // If this fails, the host's agent moves the primary once it can.
                _ = try? await sessions.ask(PostgresAPI.leave, of: [name], within: 120)
            }
            if !left.isEmpty {
                say("These containers are not managed by Swarm and keep running: \(left.joined(separator: ", "))")
            }
            let rest = stopped.isEmpty ? "its" : "it has stopped \(stopped.joined(separator: ", ")), and its other"
            return
                "\(name) is drained: \(rest) services run on other hosts. Undo this with `trivet host resume \(name)`."
        }
    }

    package func resume() async throws {
        let hasCeph = try workspace.estate().storage.engine == .ceph
        try await change(workspace.estate().chosen(name).name, by: "trivet host resume") { sessions in
            if let growth = GrowthRecord.newest(on: sessions), growth.stage != .start, hasCeph,
                !growth.formerHosts.contains(name)
            {
                let what = "\(name) accepts no services until the estate has grown, because it may lack their files"
                throw Failure(.refused, what, next: "run `trivet apply`, which finishes the growth")
            }
            let drainer = try await HostDrainer.find(name, among: sessions)
            let isRebooting = try await drainer.isRebooting()
            guard drainer.isDrained || isRebooting else {
                return "\(name) was not drained: it already accepts services."
            }
            try await drainer.resume(hasCeph: hasCeph)
            return
                "\(name) accepts services again. Services that moved to other hosts stay there until they are updated or rebalanced."
        }
    }

    /// Throws if it is unsafe to drain the host. With `force`, it prints the reason and continues.
    ///
    /// - Returns: the services that will stop, which it also prints.
    @discardableResult
    func permit(_ drainer: HostDrainer, force: Bool, what: String = "Draining") async throws -> [String] {
        let reason: Failure?
        do { reason = try await drainer.refusal() } catch {
            reason = Failure.of(error, while: "checking whether the estate is fault-tolerant")
        }
        if let reason {
            guard force else { throw reason }
            say("\(what) anyway: \(reason.what)" + (reason.words.map { " (\($0))" } ?? ""))
        }
        let stopped: [String] = (try? await drainer.stoppedServices()) ?? []
        if !stopped.isEmpty {
            say(
                "These services stay with their files, and stop until \(name) is back: "
                    + stopped.joined(separator: ", ")
            )
        }
        return stopped
    }
}
