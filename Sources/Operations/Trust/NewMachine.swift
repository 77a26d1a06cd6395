import Estate
import Planning
import Trust
import Workspace

/// Verifies and pins the SSH host keys of a new machine at an existing host's address.
struct NewMachine: Workflow {
    let context: OperationContext
    let name: String

    let fingerprint: String?

    func trust(_ host: Host) async throws {
        let known = KnownHosts(directory: workspace.directory)
        let offer = try await known.scan(host)
        guard !known.has(offer) else { return }
        let pinned = try await known.pinned(beside: offer)
        let former = pinned.isEmpty ? ["none pinned for \(host.ssh)"] : pinned
        say("The SSH host keys of \(name) were\n" + lines(former))
        say("The machine at \(host.ssh) now has\n" + lines(offer.fingerprints))
        try confirm(offer)
        try known.pin(offer)
    }

    /// Requires a matching fingerprint or an interactive confirmation. `--yes` is not enough, because the machine will
    /// receive all the estate's keys.
    private func confirm(_ offer: KnownHosts.Offer) throws {
        if let fingerprint {
            guard !offer.fingerprints.contains(where: { $0.split(separator: " ").contains(Substring(fingerprint)) })
            else { return }
            throw Failure(
                .refused,
                "the machine has no SSH host key with that fingerprint: it is not the new \(name)"
            )
        }
        guard !dialogue.assumeYes, dialogue.isInteractive else {
            throw Failure(
                .declined,
                "nothing was changed: you have not confirmed that this machine is the new \(name)",
                next: "compare the fingerprints with what its console shows, then add --yes --fingerprint SHA256:…"
            )
        }
        guard dialogue.confirm("Is that the new \(name)?") else { throw Failure(.declined, "nothing was changed") }
    }

    private func lines(_ words: [String]) -> String { words.map { "    \($0)" }.joined(separator: "\n") }
}
