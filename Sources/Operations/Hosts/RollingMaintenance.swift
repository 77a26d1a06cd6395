import Estate
import Planning
import Platform
import Workspace

/// Reboots or upgrades hosts one at a time. Between hosts, it waits until the estate is as healthy as before.
package struct RollingMaintenance: Workflow {
    package let context: OperationContext
    /// Whether to upgrade the hosts' packages, and reboot only if they require it.
    var upgrades = false
    /// Whether to continue even if the estate is not fault-tolerant.
    var force: Bool
    /// The timeout for each step.
    var timeout: Duration

    package init(_ context: OperationContext, upgrades: Bool = false, force: Bool, timeout: Duration) {
        self.context = context
        self.upgrades = upgrades
        self.force = force
        self.timeout = timeout
    }

    /// Reboots or upgrades the named hosts one at a time.
    ///
    /// - Parameter status: the estate's status before the first host is drained.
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

    /// Warns that a single-host estate will have downtime. This case does not need `--force`.
    func warn(of hosts: [Host]) {
        guard hosts.count == 1 else { return }
        say("The estate has no other host: its services stop during a reboot, and while Docker or MariaDB is upgraded.")
    }

    private func take(_ host: Host, of estate: Estate, before: EstateStatus?) async throws {
        let name = host.name
        let isAlone = estate.hosts.count == 1
        try await change(name, by: "trivet host \(upgrades ? "upgrade" : "reboot")", in: estate) { sessions in
            let hasCeph = estate.storage.engine == .ceph
            let rebooter = HostRebooter(host: name, hasCeph: hasCeph, upgrades: upgrades) { look in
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
                    what: upgrades ? "Upgrading" : "Rebooting"
                )
            } report: { line in
                say("\(name)  \(line)")
            }
            try await awaitServices(after: host, before: before)
            let done = "\(name) \(upgrades ? "is upgraded" : "was rebooted") and accepts services again."
            return isAlone
                ? done : "\(done) Services that moved to other hosts stay there until they are updated or rebalanced."
        }
    }

    /// Waits until the services run again. It opens a new SSH session, because the reboot may have closed the old one.
    private func awaitServices(after host: Host, before: EstateStatus?) async throws {
        let name = host.name
        try await connections.withAll([host]) { sessions in
            try await ServiceRecoveryWaiter(to: name, before: before).wait(
                asking: sessions.reconnecting,
                timeout: timeout
            ) {
                say("\(name)  \($0)")
            }
        }
    }

    /// Throws if the host is the local machine, because its reboot would kill this command.
    private func refuseThisMachine(_ host: Host) throws {
        guard case .local = host.ssh else { return }
        throw Failure(
            .invalid,
            "cannot reboot or upgrade the machine that runs this command",
            host: host.name,
            next: "run the command from another machine, or reboot and upgrade this host manually"
        )
    }
}

/// The estate's hosts, of which one is reached by a new connection because it has rebooted.
private struct ReconnectedHost: HostAccessWrapper {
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
