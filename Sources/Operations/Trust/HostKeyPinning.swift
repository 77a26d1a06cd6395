import Estate
import Planning
import Trust
import Workspace

/// Pins the SSH host keys of the estate's hosts and of its backup server.
package struct HostKeyPinning: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    /// What the server is called that keeps the backups.
    static let backup = "backup"

    package func pin(_ hosts: [String], replace: Bool) async throws {
        let known = KnownHosts(directory: workspace.directory)
        var failures: [Failure] = []
        let estate = try workspace.estate()
        // Hosts log in where backups lie, and believe nobody else there.
        let server = estate.backup?.target.server.map { Host(name: Self.backup, ssh: $0, address: "") }
        let all = estate.hosts + [server].compactMap(\.self)
        let strange = hosts.filter { name in !all.contains { $0.name == name } }
        guard strange.isEmpty else {
            throw Failure.unknown("the estate has no host", strange, among: all.map(\.name))
        }
        for host in all where hosts.isEmpty || hosts.contains(host.name) {
            guard host.server == nil else {
                say("\(host.name): `trivet apply` pins the key that it gives the server")
                continue
            }
            do {
                let offer = host == server ? try await known.scanBackupServer(host) : try await known.scan(host)
                try known.pin(offer, replace: replace, asking: dialogue)
            } catch let failure as Failure where failure.kind != .declined {
                failures.append(failure.on(host.name))
            }
        }
        guard failures.isEmpty else { throw Failures(all: failures) }
    }
}

extension KnownHosts {
    /// Shows the fingerprints of keys that are not pinned yet, and asks.
    func pin(_ offer: Offer, replace: Bool = false, asking dialogue: any Dialogue) throws {
        guard !offer.lines.isEmpty else { return }
        if has(offer) { return dialogue.say("\(offer.host): pinned already") }
        if contradicts(offer), !replace {
            throw Failure(
                .refused,
                "another key is pinned than the one it offers now",
                words: offer.fingerprints.joined(separator: "\n"),
                next:
                    "if the machine was reinstalled: trivet trust \(offer.host) --replace; if not, find out who answers there"
            )
        }
        dialogue.say("\(offer.host) offers\n" + offer.fingerprints.map { "    \($0)" }.joined(separator: "\n"))
        try dialogue.agree("Is that \(offer.host)?", otherwise: "nothing was pinned")
        try pin(offer)
        dialogue.say("\(offer.host): pinned")
    }
}
