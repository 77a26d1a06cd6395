import AgentAPI
import Estate
import Planning
package import Systems
import Workspace

/// Changes one service under the estate's lock.
package struct ServiceControl: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    /// - Parameter files: what has become of the files of a service that moves away from their host.
    package func perform(
        _ request: ServiceChange,
        on name: String,
        by command: String,
        timeout: Duration,
        files: FileMove.Files? = nil
    ) async throws {
        // A misspelt name is refused before any host is contacted.
        if case .move(let host) = request { _ = try workspace.estate().chosen(host) }
        let agreedHold = request == .resume ? try await confirmEndOfHold(on: name) : nil
        let interrupts = dialogue.catchInterrupts(isWatching: true)
        try await change(name, by: command) { hosts in
            let changer = try await ServiceChanger.find(among: hosts.reconnecting, time: time) { say($0) }
            if request == .resume, try await endableHold(on: name, changer, hosts) != agreedHold {
                throw Failure(
                    .refused,
                    "\(name) was not started, because another command has just swapped its data",
                    next: "run the same command again"
                )
            }
            if case .move(let host) = request {
                let service = try await changer.service(name).name
                let moved = try await changer.fileMover.move(service, to: host, files: files, within: timeout) {
                    interrupts.stopping
                }
                if let moved { return moved }
            }
            return request.outcome(
                try await changer.perform(request, on: name, within: timeout) { interrupts.stopping }
            )
        }
    }

    /// Asks for confirmation to resume a service that an unfinished data replacement or rollback has stopped. It runs
    /// before the estate is locked, so that an open prompt blocks no other command.
    private func confirmEndOfHold(on name: String) async throws -> DataHold? {
        let hold = try await connections.withAll(workspace.estate().hosts) { hosts in
            let changer = try await ServiceChanger.find(among: hosts, time: time) { say($0) }
            return try await endableHold(on: name, changer, hosts)
        }
        guard let hold else { return nil }
        for swap in hold.swaps { say("  ! \(name) is stopped for \(swap.title). `\(swap.command)` finishes it.") }
        if hold.swaps.contains(where: { $0.operation == .dumpRestore }) {
            say("  ! Its database may have the old data, the restored data, or only a part of either.")
        } else if hold.swaps.contains(where: \.isMove) {
            say("  ! It may already be set up for a database to which its data has not moved yet.")
        } else if hold.hasRollback {
            say("  ! Its image, databases and volumes may be from different times.")
        }
        if hold.swaps.contains(where: \.isGuessed) { say("  ! Check that `trivet volume list` shows all its volumes.") }
        try dialogue.agree("Start it on the data as it is now?", otherwise: "\(name) was not started")
        return hold
    }

    /// Returns the unfinished data replacements and rollbacks that keep the service stopped. Throws if the service
    /// would start without one of its volumes.
    private func endableHold(on name: String, _ changer: ServiceChanger, _ hosts: any HostAccess) async throws
        -> DataHold?
    {
        guard let hold = try await changer.service(name).hold else { return nil }
        let present = try await hosts.ask(VolumesAPI.estate)
        for swap in hold.swaps where !swap.isGuessed {
            guard let volume = swap.missingVolume(among: present) else { continue }
            throw Failure(
                .refused,
                "\(name) was not started: the volume \(volume) is missing, because \(swap.title) has not finished",
                next: (hold.next ?? swap).command
            )
        }
        return hold
    }
}
