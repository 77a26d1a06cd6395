import ArgumentParser
import Operations
import Estate
import Hosts
import Planning
import Platform
import Systems

/// `trivet host replace`
struct HostReplaceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace",
        abstract: "Put a new machine in the place of a dead one, under the same name.",
        discussion: """
            The new machine is a plain Debian with empty disks; another address or other disks of it stand in the estate
            file. The command shows its SSH fingerprints and asks, says what of the dead machine will be removed, shows
            the plan, asks for the host's name, and applies the plan. It refuses while the old machine is alive, without a
            quorum, and while Ceph needs the old disks. It may be interrupted at any moment: running it again goes on.

            EXAMPLES
              trivet host replace merlin
              trivet host replace merlin --new
              trivet host replace merlin --yes --fingerprint SHA256:2Ff3…
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The host's name in the estate file.", completion: .estate(.hosts)) var name: String
    @Flag(name: [.customShort("y"), .long], help: "Do not ask; the new machine is then known by its --fingerprint.")
    var yes = false
    @Option(
        help: ArgumentHelp(
            "Of an SSH host key of the new machine, as its console or its hoster tells it.",
            valueName: "SHA256:…"
        )
    )
    var fingerprint: String?
    @Flag(help: "Order the new machine at the estate's cloud, with the addresses of the dead one.") var new = false
    @Option(help: ArgumentHelp("Timeout until the stack is healthy.", valueName: "seconds")) var timeout = 300

    func run() async throws {
        let workspace = try estate.workspace()
        let account = new ? try await ServerAccount.of(workspace) : nil
        // A machine that an earlier run has ordered is pinned by this.
        let isUnfinished =
            try await account?.servers().contains { $0.isOwn && $0.host == name && $0.entered == nil } ?? false
        let host = try HostChange(workspace: workspace, name: name).host
        guard case .remote = host.ssh else {
            throw Failure(.invalid, "it is this very machine, which cannot be another", host: name)
        }
        guard new == (host.server != nil) else {
            throw Failure(
                .invalid,
                new ? "it has no `server:` to order" : "its next server must be ordered",
                host: name,
                next: new ? "leave out --new" : "add --new"
            )
        }
        let intent = try await workspace.intent()
        let isTrusted = try await Sessions.with(intent.estate.hosts, connector: workspace.connector) { sessions in
            guard sessions.session(for: name) == nil else { return true }
            _ = try await look(intent, sessions)
            return false
        }
        if let account, !isTrusted || isUnfinished {
            try await account.replace(host, isSaid: yes)
        } else if !isTrusted {
            try await NewMachine(name: name, yes: yes, fingerprint: fingerprint).trust(host, workspace)
        }
        let located = new ? try await workspace.intent() : intent
        try await Sessions.with(located.estate.hosts, connector: workspace.connector) { sessions in
            if let failure = sessions.failures.first(where: { $0.host == name }) { throw failure }
            try await replace(located, sessions)
        }
    }

    /// - Returns: what is left of the dead machine.
    private func look(_ intent: Design, _ sessions: Sessions) async throws -> [String] {
        let goal = HostReplacer.goal(of: intent)
        let replacement = HostReplacement(host: name, hasCeph: goal != nil)
        let seen = await HostReplacer.see(name, goal: goal, hosts: sessions)
        if let refusal = replacement.refusal(seen) { throw refusal }
        return replacement.remains(seen)
    }

    private func replace(_ intent: Design, _ sessions: Sessions) async throws {
        let remains = try await look(intent, sessions)
        let replacement = HostReplacement(host: name, hasCeph: intent.estate.storage.engine == .ceph)
        // The dead machine may have been just as small, and an outage is no time to refuse its successor.
        var intent = intent
        intent.selection.allowsLowMemory = true
        var run = ApplyRun(intent: intent, sessions: sessions, yes: yes, timeout: timeout)
        run.confirmation = .name(name)
        run.review = { plan in
            guard remains.isEmpty, replacement.isDone(plan) else { return }
            throw replacement.isAlive
        }
        say(remains, hasCeph: replacement.hasCeph)
        try await run.perform(what: "trivet host replace")
        Terminal.say(
            "\(name) is replaced." + (replacement.hasCeph ? " `trivet storage` shows how its copies are made." : "")
        )
    }

    private func say(_ remains: [String], hasCeph: Bool) {
        guard !remains.isEmpty else { return Terminal.say("Nothing of an earlier \(name) is left to remove.\n") }
        Terminal.say("Of the dead \(name) will be removed:")
        for thing in remains { Terminal.say("    \(thing)") }
        let lost = hasCeph ? "What its own disk held beside Ceph's" : "What its own disk held, its volumes among it,"
        Terminal.say("\(lost) is gone with it.\n")
    }
}
