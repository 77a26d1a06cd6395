package import Systems
import Workspace

/// Changes one service under the estate's lock.
package struct ServiceControl: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func perform(_ request: ServiceChange, on name: String, by command: String, timeout: Duration) async throws
    {
        // A misspelt name is refused before any host is contacted.
        if case .move(let host) = request { _ = try workspace.estate().chosen(host) }
        let interrupts = dialogue.catchInterrupts(isWatching: true)
        try await change(name, by: command) { hosts in
            let changer = try await ServiceChanger.find(among: hosts.reconnecting, time: time) { say($0) }
            return request.outcome(
                try await changer.perform(request, on: name, within: timeout) { interrupts.stopping }
            )
        }
    }
}
