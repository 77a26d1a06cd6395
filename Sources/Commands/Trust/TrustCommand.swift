import ArgumentParser
import Estate
import Planning
import Trust

/// `trivet trust`
struct TrustCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "trust",
        abstract: "Pin the SSH host keys of your servers in known_hosts beside the estate.",
        discussion: """
            It connects as ssh does, with the aliases, ports and jump hosts of your SSH configuration.
            Compare the fingerprints with what the machine itself says: ssh-keygen -l -f /etc/ssh/ssh_host_ed25519_key.pub

            EXAMPLES
              trivet trust                       every host that is not pinned yet
              trivet trust kestrel --replace     after kestrel was reinstalled
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(
        help: "Hosts, or `backup` for the server that keeps them; all when none is named.",
        completion: .estate(.hosts)
    ) var hosts: [String] =
        []
    @Flag(help: "Take the new key where another is pinned.") var replace = false
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    /// What the server is called that keeps the backups.
    static let backup = "backup"

    func run() async throws {
        let workspace = try estate.workspace()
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
                Terminal.say("\(host.name): `trivet apply` pins the key that it gives the server")
                continue
            }
            do {
                let offer = host == server ? try await known.scanBackupServer(host) : try await known.scan(host)
                try Self.pin(offer, in: known, replace: replace, yes: yes)
            } catch let failure as Failure where failure.kind != .declined {
                failures.append(failure.on(host.name))
            }
        }
        guard failures.isEmpty else { throw Failures(all: failures) }
    }

    static func pin(_ offer: KnownHosts.Offer, in known: KnownHosts, replace: Bool, yes: Bool) throws {
        guard !offer.lines.isEmpty else { return }
        if known.has(offer) { return Terminal.say("\(offer.host): pinned already") }
        if known.contradicts(offer), !replace {
            throw Failure(
                .refused,
                "another key is pinned than the one it offers now",
                words: offer.fingerprints.joined(separator: "\n"),
                next:
                    "if the machine was reinstalled: trivet trust \(offer.host) --replace; if not, find out who answers there"
            )
        }
        Terminal.say("\(offer.host) offers\n" + offer.fingerprints.map { "    \($0)" }.joined(separator: "\n"))
        try Terminal.agree("Is that \(offer.host)?", otherwise: "nothing was pinned", isSaid: yes)
        try known.pin(offer)
        Terminal.say("\(offer.host): pinned")
    }
}
