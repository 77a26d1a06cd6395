import ArgumentParser
import Converge
import Estate
import Hosts
import Planning
import Platform
import Systems
import Trust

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
    @Option(help: ArgumentHelp("Timeout until the stack is healthy.", valueName: "seconds")) var timeout = 300

    func run() async throws {
        let workspace = try estate.workspace()
        let host = try HostChange(workspace: workspace, name: name).host
        guard case .remote = host.ssh else {
            throw Failure(.invalid, "it is this very machine, which cannot be another", host: name)
        }
        let intent = try await workspace.intent()
        let isTrusted = try await Sessions.with(intent.estate.hosts, connector: workspace.connector) { sessions in
            guard sessions.session(for: name) == nil else { return true }
            _ = try await look(intent, sessions)
            return false
        }
        if !isTrusted { try await trust(host, workspace) }
        try await Sessions.with(intent.estate.hosts, connector: workspace.connector) { sessions in
            if let failure = sessions.failures.first(where: { $0.host == name }) { throw failure }
            try await replace(intent, sessions)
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

    private func trust(_ host: Host, _ workspace: Workspace) async throws {
        let known = KnownHosts(directory: workspace.directory)
        let offer = try await known.scan(host)
        guard !known.has(offer) else { return }
        let pinned = try await known.pinned(beside: offer)
        let former = pinned.isEmpty ? ["none that is known for \(host.ssh)"] : pinned
        Terminal.say("The SSH host keys of \(name) were\n" + lines(former))
        Terminal.say("The machine that answers at \(host.ssh) now has\n" + lines(offer.fingerprints))
        try confirm(offer)
        try known.pin(offer)
    }

    /// Whatever machine answers gets all keys of the estate: nobody says yes to that unseen.
    private func confirm(_ offer: KnownHosts.Offer) throws {
        if let fingerprint {
            guard !offer.fingerprints.contains(where: { $0.split(separator: " ").contains(Substring(fingerprint)) })
            else { return }
            throw Failure(
                .refused,
                "the machine that answers has no key with that fingerprint: it is not the new \(name)"
            )
        }
        guard !yes, Terminal.isInteractive else {
            throw Failure(
                .declined,
                "nothing was changed: nobody has said that this is the new \(name)",
                next: "compare the fingerprints with what its console shows, then add --yes --fingerprint SHA256:…"
            )
        }
        guard Terminal.confirm("Is that the new \(name)?") else { throw Failure(.declined, "nothing was changed") }
    }

    private func lines(_ words: [String]) -> String { words.map { "    \($0)" }.joined(separator: "\n") }
}
