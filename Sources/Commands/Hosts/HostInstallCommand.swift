internal import ArgumentParser
internal import Estate
internal import Hosts
internal import Planning
internal import Systems

/// `trivet host install`
struct HostInstallCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "install",
        abstract: "Install Debian on a machine that runs a rescue system.",
        discussion: """
            Debian gets the first disk that is not among the host's `disks`; all on it is lost, and no other disk is touched. The command
            shows the disks, asks for the host's name, installs, reboots, and waits for the new system.

            EXAMPLES
              trivet host install merlin --vlan 4000
              trivet host install merlin --disk /dev/sdb --yes --fingerprint SHA256:2Ff3…
            """
    )

    @OptionGroup var choice: HostChoice
    @Option(help: ArgumentHelp("The VLAN of the private network, on the card of the public one.", valueName: "id"))
    var vlan: Int?
    @Option(help: ArgumentHelp("The VLAN's longest packet.", valueName: "bytes")) var mtu = 1400
    @Option(help: ArgumentHelp("The disk for Debian.", valueName: "device")) var disk: String?
    @Option(help: ArgumentHelp("13 or 12.", valueName: "version")) var debian = 13
    @Option(
        help: ArgumentHelp("Of an SSH host key of the rescue system, as its hoster tells it.", valueName: "SHA256:…")
    ) var fingerprint: String?
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func validate() throws {
        guard (1...4094).contains(vlan ?? 1), (1280...9000).contains(mtu), [12, 13].contains(debian) else {
            throw ValidationError("--vlan takes 1 to 4094, --mtu 1280 to 9000, --debian 12 or 13")
        }
    }

    func run() async throws {
        let chosen = try HostChange(workspace: choice.estate.workspace(), name: choice.name)
        let (host, range) = (chosen.host, chosen.estate.network.privateRange)
        guard case .remote(_, let place, _) = host.ssh, host.server == nil,
            vlan == nil || range?.contains(host.address) == true
        else {
            throw Failure(
                .invalid,
                "it needs the rescue system's login as its `ssh`, and for a VLAN an `address` within `network.private`",
                host: host.name,
                next: "see docs/servers.md"
            )
        }
        try await NewMachine(name: host.name, yes: yes, fingerprint: fingerprint).trust(host, chosen.workspace)
        let connector = chosen.workspace.connector
        let looking = ServersSystem.installing("look", [disk ?? ""] + host.disks)
        let seen = try await Shell.run(connector.command(for: host, script: looking))
        guard seen.lines != ["installed"] else {
            return Terminal.say("\(host.name) runs its Debian already; next: trivet apply")
        }
        let disks = seen.lines.map { $0.split(separator: " ", maxSplits: 2).map(String.init) }.filter { $0.count == 3 }
        guard seen.succeeded, let system = disks.last else {
            throw Failure(
                .refused,
                "nothing was installed",
                host: host.name,
                words: Failure.tail(seen.errors),
                next: "boot the provider's rescue system, and check the host's `disks` and --disk"
            )
        }
        Terminal.say("  - \(system[1]) (\(system[2])): all on it is lost\n  + Debian \(debian) on it")
        for kept in disks.dropLast() { Terminal.say("    \(kept[1]) (\(kept[2])) stays as it is, for Ceph") }
        if let vlan { Terminal.say("  + VLAN \(vlan) with \(host.address), MTU \(mtu)") }
        guard
            yes
                || Terminal.isInteractive
                    && Terminal.ask("Type the host's name, \(host.name), to install:") == host.name
        else {
            throw Failure(.declined, "nothing was installed", next: Terminal.isInteractive ? nil : "add --yes")
        }
        let script = ServersSystem.installing(
            "install_on",
            [system[1]],
            [
                "NAME": host.name, "VERSION": "\(debian)", "RELEASE": debian == 12 ? "bookworm" : "trixie",
                "VLAN": vlan.map(String.init) ?? "", "MTU": "\(mtu)",
                "ADDRESS": "\(host.address)/\(range?.length ?? 32)",
            ]
        )
        try await LongScript.follow(
            connector.command(for: host, script: script),
            "installing Debian",
            next: "fix that, then run the same command again"
        )
        Terminal.say("rebooting")
        _ = try await Shell.run(connector.command(for: host, script: "PATH=$PATH:/usr/sbin:/sbin reboot"))
        try await awaitSystem(
            connector.command(
                for: Host(name: host.name, ssh: .remote(user: "root", host: place, port: nil), address: ""),
                script: looking
            )
        )
        let wipes = disks.dropLast().filter { !$0[2].hasSuffix("empty") }.map {
            "`trivet host wipe \(host.name) \($0[1])` if its data is not needed, "
        }
        Terminal.say("\(host.name) runs Debian \(debian), and lets root in. Next: \(wipes.joined())`trivet apply`")
    }

    private func awaitSystem(_ looking: Command) async throws {
        try await Stopwatch().poll(within: .seconds(900), every: .seconds(2)) { () -> PollResult<Void> in
            let seen = try? await Shell.run(looking)
            return seen?.lines == ["installed"]
                ? .done(()) : .waiting(seen?.succeeded == true ? "the rescue system runs again" : seen?.errors)
        } late: {
            throw Failure(
                .timeout,
                "the new system does not answer after 15 min",
                host: choice.name,
                words: $0,
                next: "have it boot from its disk, in the provider's console"
            )
        }
    }
}
