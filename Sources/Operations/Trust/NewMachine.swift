import Estate
import Planning
import Trust
import Workspace

/// A machine that answers at a host's address with other SSH host keys than those that are pinned.
struct NewMachine: Workflow {
    let context: OperationContext
    let name: String

    let fingerprint: String?

    func trust(_ host: Host) async throws {
        let known = KnownHosts(directory: workspace.directory)
        let offer = try await known.scan(host)
        guard !known.has(offer) else { return }
        let pinned = try await known.pinned(beside: offer)
        let former = pinned.isEmpty ? ["none that is known for \(host.ssh)"] : pinned
        say("The SSH host keys of \(name) were\n" + lines(former))
        say("The machine that answers at \(host.ssh) now has\n" + lines(offer.fingerprints))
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
        guard !dialogue.assumeYes, dialogue.isInteractive else {
            throw Failure(
                .declined,
                "nothing was changed: nobody has said that this is the new \(name)",
                next: "compare the fingerprints with what its console shows, then add --yes --fingerprint SHA256:…"
            )
        }
        guard dialogue.confirm("Is that the new \(name)?") else { throw Failure(.declined, "nothing was changed") }
    }

    private func lines(_ words: [String]) -> String { words.map { "    \($0)" }.joined(separator: "\n") }
}
