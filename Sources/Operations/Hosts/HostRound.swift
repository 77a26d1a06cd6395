import Operations
import Estate
import Hosts
import Planning
import Platform
import Systems

/// Reboots hosts, or upgrades them, one after the other: the next goes only when the estate is as well as it was before.
struct HostRound: Sendable {
    let workspace: Workspace
    /// Whether they get Debian's newest packages, and reboot only if these ask for it.
    var upgrades = false
    /// Even when the estate cannot do without a host.
    var force: Bool
    /// For each step.
    var timeout: Duration

    /// - Parameter status: how the estate is before.
    func run(_ names: [String], status: EstateStatus?) async throws {
        let changes = try names.map { try HostChange(workspace: workspace, name: $0) }
        for change in changes { try refuseThisMachine(change.host) }
        for change in changes {
            try await take(change, before: status)
            guard change.host.name != names.last else { return }
            try await HostRebooter.settle(after: change.host.name, before: status, force: force) {
                try await EstateView(workspace: workspace).status()
            }
        }
    }

    /// Nothing of a single host can run elsewhere meanwhile. That is said, and needs no `--force`.
    static func warn(of hosts: [Host]) {
        guard hosts.count == 1 else { return }
        Terminal.say("The estate has no other host: its services stop for a reboot, and for a new Docker or MariaDB.")
    }

    private func take(_ change: HostChange, before: EstateStatus?) async throws {
        let name = change.host.name
        let isAlone = change.estate.hosts.count == 1
        try await change.perform("trivet host \(upgrades ? "upgrade" : "reboot")") { sessions in
            let hasCeph = change.estate.storage.engine == .ceph
            let rebooter = HostRebooter(name, hasCeph: hasCeph, upgrades: upgrades) { look in
                try await Sessions.with([change.host], connector: workspace.connector) { own in
                    var all = own
                    all.open = sessions.open.filter { $0.host.name != name } + own.open
                    return try await look(LastingSessions(all))
                }
            }
            try await rebooter.run(timeout: timeout, followsServices: !force && !isAlone) { hosts in
                guard !isAlone else { return }
                let drainer = try await HostDrainer.find(name, among: hosts)
                try await HostDrainCommand.permit(drainer, force: force, what: upgrades ? "Upgraded" : "Rebooted")
            } report: { line in
                Terminal.say("\(name)  \(line)")
            }
            try await awaitServices(after: change, before: before)
            let done = "\(name) \(upgrades ? "is upgraded" : "was rebooted") and takes services again."
            return isAlone ? done : "\(done) What runs on other hosts stays there until its next update."
        }
    }

    /// The sessions from before the reboot may have ended, so it opens new ones.
    private func awaitServices(after change: HostChange, before: EstateStatus?) async throws {
        let name = change.host.name
        try await Sessions.with([change.host], connector: workspace.connector) { sessions in
            try await ServiceReturn(to: name, before: before).wait(asking: LastingSessions(sessions), timeout: timeout)
            {
                Terminal.say("\(name)  \($0)")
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
