import Estate
import Planning
import Platform
import Workspace

/// Reboots hosts, or upgrades them, one after the other: the next goes only when the estate is as well as it was before.
package struct HostRound: Workflow {
    package let context: OperationContext
    /// Whether they get Debian's newest packages, and reboot only if these ask for it.
    var upgrades = false
    /// Even when the estate cannot do without a host.
    var force: Bool
    /// For each step.
    var timeout: Duration

    package init(_ context: OperationContext, upgrades: Bool = false, force: Bool, timeout: Duration) {
        self.context = context
        self.upgrades = upgrades
        self.force = force
        self.timeout = timeout
    }

    /// - Parameter status: how the estate is before.
    func run(_ names: [String], status: EstateStatus?) async throws {
        let estate = try workspace.estate()
        let hosts = try names.map { try estate.chosen($0) }
        for host in hosts { try refuseThisMachine(host) }
        for host in hosts {
            try await take(host, of: estate, before: status)
            guard host.name != names.last else { return }
            try await HostRebooter.settle(after: host.name, before: status, force: force) {
                try await agents.status()
            }
        }
    }

    /// Nothing of a single host can run elsewhere meanwhile. That is said, and needs no `--force`.
    func warn(of hosts: [Host]) {
        guard hosts.count == 1 else { return }
        say("The estate has no other host: its services stop for a reboot, and for a new Docker or MariaDB.")
    }

    private func take(_ host: Host, of estate: Estate, before: EstateStatus?) async throws {
        let name = host.name
        let isAlone = estate.hosts.count == 1
        try await change(name, by: "trivet host \(upgrades ? "upgrade" : "reboot")", in: estate) { sessions in
            let hasCeph = estate.storage.engine == .ceph
            let rebooter = HostRebooter(name, hasCeph: hasCeph, upgrades: upgrades) { look in
                try await connections.withAll([host]) { own in
                    try await look(
                        ReconnectedHost(name: name, connection: own.reconnecting, hosts: sessions.reconnecting)
                    )
                }
            }
            try await rebooter.run(timeout: timeout, followsServices: !force && !isAlone) { hosts in
                guard !isAlone else { return }
                let drainer = try await HostDrainer.find(name, among: hosts)
                try await HostAvailability(context, name: name).permit(
                    drainer,
                    force: force,
                    what: upgrades ? "Upgraded" : "Rebooted"
                )
            } report: { line in
                say("\(name)  \(line)")
            }
            try await awaitServices(after: host, before: before)
            let done = "\(name) \(upgrades ? "is upgraded" : "was rebooted") and takes services again."
            return isAlone ? done : "\(done) What runs on other hosts stays there until its next update."
        }
    }

    /// The sessions from before the reboot may have ended, so it opens new ones.
    private func awaitServices(after host: Host, before: EstateStatus?) async throws {
        let name = host.name
        try await connections.withAll([host]) { sessions in
            try await ServiceReturn(to: name, before: before).wait(asking: sessions.reconnecting, timeout: timeout) {
                say("\(name)  \($0)")
            }
        }
    }

    /// The command would end with it.
    private func refuseThisMachine(_ host: Host) throws {
        guard case .local = host.ssh else { return }
        throw Failure(
            .invalid,
            "it is this very machine, which cannot see itself come back",
            host: host.name,
            next: "run it from another machine, or do it by hand"
        )
    }
}

/// The estate's hosts, of which one is reached by a new connection because it has rebooted.
private struct ReconnectedHost: HostsThroughOthers {
    let name: String
    let connection: any HostAccess
    let hosts: any HostAccess

    var reachable: [String] { hosts.reachable.filter { $0 != name } + connection.reachable }
    var failures: [Failure] { connection.failures }

    func facts(of host: String) -> Facts? { access(to: host).facts(of: host) }

    func run(_ command: Command, on host: String) async throws -> CommandResult {
        try await access(to: host).run(command, on: host)
    }

    func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String {
        try await access(to: host).agent(request, on: host, within: seconds)
    }

    private func access(to host: String) -> any HostAccess { host == name ? connection : hosts }
}
