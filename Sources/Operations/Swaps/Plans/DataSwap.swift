import DataStores
import Estate
import Planning
import Workspace

/// Replaces the contents of one volume or database with other data, and stops the services that must not run meanwhile.
struct DataSwap: Sendable {
    let store: any ReplaceableStore
    let replacement: Replacement
    let access: StoreAccess
    /// The timeout for each service to stop, and again to start.
    let timeout: Duration

    /// Replaces the data, and returns a message for the operator that describes the result.
    func run() async throws -> String {
        let exchange = try await store.prepare(replacement, via: access)
        guard let pending = exchange.pending else { return try await exchange.run() }
        let hold = ServiceHold(names: exchange.users, swap: pending, access: access, timeout: timeout)
        let outcome: String
        do {
            try await hold.stop { service in
                try access.checkInterruption(of: replacement)
                access.say("\(service) is stopped; if this is interrupted, `\(pending.command)` finishes it")
            }
            outcome = try await exchange.run()
        } catch {
            let failure = Failure.of(error, while: "replacing \(replacement.name)")
            if let obstacle = await exchange.obstacleToRestart(after: failure) {
                throw Failures(all: [failure, obstacle])
            }
            throw Failures(all: [failure] + (await hold.release()))
        }
        let failures = await hold.release()
        guard failures.isEmpty else {
            access.say(outcome)
            throw Failures(all: failures)
        }
        return outcome
    }
}

extension Workflow {
    func storeAccess(through hosts: any HostAccess, stopping: @escaping @Sendable () -> Bool = { false }) throws
        -> StoreAccess
    {
        StoreAccess(
            estate: try workspace.estate(),
            hosts: hosts,
            operatorName: dialogue.operatorName,
            time: time,
            status: { try await agents.status() },
            services: { try await ServiceChanger.find(among: hosts, time: time) { say($0) }.services() },
            isStopping: stopping,
            say: { say($0) }
        )
    }
}
