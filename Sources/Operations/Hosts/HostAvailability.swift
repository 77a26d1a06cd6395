import Estate
import Planning
import Workspace

/// Drains a host, or lets it take services again.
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
            try await permit(drainer, force: force)
            let left = try await drainer.drain(timeout: .seconds(timeout)) { line in say("\(name)  \(line)") }
            if !left.isEmpty {
                say("Swarm has no part in these, they still run there: \(left.joined(separator: ", "))")
            }
            return "\(name) is drained: what it ran runs elsewhere. `trivet host resume \(name)` ends it."
        }
    }

    package func resume() async throws {
        let hasCeph = try workspace.estate().storage.engine == .ceph
        try await change(workspace.estate().chosen(name).name, by: "trivet host resume") { sessions in
            let drainer = try await HostDrainer.find(name, among: sessions)
            let isRebooting = try await drainer.isRebooting()
            guard drainer.isDrained || isRebooting else { return "\(name) was not drained: it takes services." }
            try await drainer.resume(hasCeph: hasCeph)
            return "\(name) takes services again. What runs on other hosts stays there until its next update."
        }
    }

    /// Against a reason only by force, and never without having said it.
    func permit(_ drainer: HostDrainer, force: Bool, what: String = "Drained") async throws {
        let reason: Failure?
        do { reason = try await drainer.refusal() } catch {
            reason = Failure.of(error, while: "asking whether a host can fail right now")
        }
        guard let reason else { return }
        guard force else { throw reason }
        say("\(what) all the same: \(reason.what)" + (reason.words.map { " (\($0))" } ?? ""))
    }
}
