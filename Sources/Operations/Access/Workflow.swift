import AgentAPI
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems
package import Workspace

/// The dependencies of a workflow. Tests replace the hosts, the programs, the operator and the clock.
package struct OperationContext: Sendable {
    package let workspace: Workspace
    package var dialogue: any Dialogue
    var connections: any Connections
    var programs: any Programs = LocalPrograms()
    var time = Stopwatch()
    /// Whether the output goes to the log of a CI job, which strangers may be able to read.
    var isLogged = ProcessInfo.processInfo.environment["CI"]?.isEmpty == false

    package init(workspace: Workspace, dialogue: any Dialogue) {
        self.workspace = workspace
        self.dialogue = dialogue
        connections = SSHConnections(workspace: workspace)
    }

    /// A copy of the context that skips confirmations, for a step that the operator has already approved.
    package var agreed: OperationContext {
        var context = self
        context.dialogue.assumeYes = true
        return context
    }
}

/// The implementation of a `trivet` command, without its argument parsing.
package protocol Workflow: Sendable {
    var context: OperationContext { get }
}

extension Workflow {
    package var workspace: Workspace { context.workspace }
    package var dialogue: any Dialogue { context.dialogue }
    package var connections: any Connections { context.connections }
    package var programs: any Programs { context.programs }
    var time: Stopwatch { context.time }
    var agents: EstateClient { EstateClient(context) }

    package func say(_ text: String) { dialogue.say(text) }

    /// Locks the reachable hosts, so that no other command changes the estate at the same time.
    ///
    /// - Parameter command: the command name that other operators see while the lock is held.
    func lock(_ hosts: any OpenHosts, for command: String) async throws {
        try await hosts.lock(for: LockHolder(who: dialogue.operatorName, what: command))
    }

    /// Runs a change under the estate's lock. Its outcome goes to the journal and to the operator.
    ///
    /// - Parameters:
    ///   - subject: the host, service or data that changes.
    ///   - estate: the estate that a series of changes started with, in case the file is edited meanwhile.
    func change(
        _ subject: String,
        by command: String,
        in estate: Estate? = nil,
        _ body: @Sendable (any OpenHosts) async throws -> String
    )
        async throws
    {
        let all = try (estate ?? workspace.estate()).hosts
        try await connections.withAll(all) { hosts in
            try await lock(hosts, for: command)
            let outcome: String = try await dialogue.whileBusy { try await body(hosts) }
            await record(
                JournalNote(who: dialogue.operatorName, what: command, subject: subject, detail: outcome),
                among: all
            )
            say(outcome)
        }
    }

    /// Records an event, preferably in the journal of the changed host. It reconnects, because that host may have
    /// rebooted.
    func record(_ note: JournalNote, among all: [Host]) async {
        for hosts in [all.filter { $0.name == note.subject }, all] where !hosts.isEmpty {
            let recorded = try? await connections.withAny(hosts, fallback: true) {
                try await $0.hosts.ask(JournalAPI.record, note, of: [$0.name], within: 5)
            }
            if recorded != nil { return }
        }
    }
}
