import Estate
import Planning
import Platform
import Systems
import Workspace

/// Replaces a dead host with a new machine.
package struct HostReplacementWorkflow: Workflow {
    package let context: OperationContext
    let name: String
    /// Whether to provision the new machine at the estate's cloud provider.
    let isOrdered: Bool
    let fingerprint: String?
    let timeout: Int

    package init(_ context: OperationContext, name: String, isOrdered: Bool, fingerprint: String?, timeout: Int) {
        self.context = context
        self.name = name
        self.isOrdered = isOrdered
        self.fingerprint = fingerprint
        self.timeout = timeout
    }

    package func run() async throws {
        let account = isOrdered ? try await ServerAccount.of(context) : nil
        // Listing the servers also pins the SSH key of a machine that an earlier run provisioned.
        let isUnfinished =
            try await account?.servers().contains { $0.isOwn && $0.host == name && $0.entered == nil } ?? false
        let host = try workspace.estate().chosen(name)
        guard case .remote = host.ssh else {
            throw Failure(.invalid, "cannot replace the machine that runs this command", host: name)
        }
        guard isOrdered == (host.server != nil) else {
            throw Failure(
                .invalid,
                isOrdered
                    ? "the host has no `server:` to provision"
                    : "the host is a cloud server, so its replacement must be provisioned",
                host: name,
                next: isOrdered ? "leave out --new" : "add --new"
            )
        }
        let intent = try await workspace.intent()
        let isTrusted = try await connections.withAll(intent.estate.hosts) { sessions in
            guard !sessions.reachable.contains(name) else { return true }
            _ = try await look(intent, sessions)
            return false
        }
        if let account, !isTrusted || isUnfinished {
            try await account.replace(host)
        } else if !isTrusted {
            try await NewMachine(context: context, name: name, fingerprint: fingerprint).trust(host)
        }
        let located = isOrdered ? try await workspace.intent() : intent
        try await connections.withAll(located.estate.hosts) { sessions in
            if let failure = sessions.failures.first(where: { $0.host == name }) { throw failure }
            try await replace(located, sessions)
        }
    }

    /// Checks that the host can be replaced, and returns the dead machine's leftovers in the cluster.
    private func look(_ intent: Design, _ sessions: any OpenHosts) async throws -> [String] {
        let goal = HostReplacementProbe.goal(of: intent)
        let replacement = HostReplacement(host: name, hasCeph: goal != nil)
        let seen = await HostReplacementProbe.see(name, goal: goal, hosts: sessions)
        if let refusal = replacement.refusal(seen) { throw refusal }
        return replacement.remains(seen)
    }

    private func replace(_ intent: Design, _ sessions: any OpenHosts) async throws {
        let remains = try await look(intent, sessions)
        let replacement = HostReplacement(host: name, hasCeph: intent.estate.storage.engine == .ceph)
        // Skip the memory check. The dead machine may have been just as small, and a refusal would prolong the outage.
        var intent = intent
        intent.selection.allowsLowMemory = true
        var run = ApplyRun(context: context, intent: intent, sessions: sessions, timeout: timeout)
        run.nameToConfirm = name
        run.review = { plan in
            guard remains.isEmpty, replacement.isDone(plan) else { return }
            throw replacement.isAlive
        }
        announce(remains, hasCeph: replacement.hasCeph)
        try await run.perform(what: "trivet host replace")
        say(
            "\(name) is replaced."
                + (replacement.hasCeph ? " `trivet storage` shows the progress of Ceph's recovery." : "")
        )
    }

    private func announce(_ remains: [String], hasCeph: Bool) {
        guard !remains.isEmpty else { return say("The old \(name) has left nothing to remove.\n") }
        say("These leftovers of the old \(name) will be removed:")
        for thing in remains { say("    \(thing)") }
        let lost = hasCeph ? "Its local data outside Ceph" : "Its local data, including its volumes,"
        say("\(lost) is lost.\n")
    }
}
