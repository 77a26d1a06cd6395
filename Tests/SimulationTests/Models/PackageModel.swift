import Planning

/// The Debian packages of one host. It checks that the host is drained before they change, and before it reboots.
final class PackageModel {
    enum State { case current, outdated, awaitingReboot }

    private unowned let host: SimulatedHost
    var state = State.current

    init(_ host: SimulatedHost) { self.host = host }

    /// The output of `look` in `packages.sh`.
    var listing: CommandResult {
        switch state {
        case .current: .success
        case .outdated: .printing("Inst linux-image-amd64 [1] (2 Debian)\n")
        case .awaitingReboot: .printing("Outdated kernel\n")
        }
    }

    func install() {
        announce("installs packages")
        if state == .outdated { state = .awaitingReboot }
        host.reach(.installing)
    }

    /// Reboots the host. The engines have no model of a clean shutdown, so this is a short power cut.
    func reboot() {
        announce("reboots")
        host.after(milliseconds: 100...1000) { [host] in
            host.powerOff()
            host.world.scheduler.after(milliseconds: 1000...5000) { host.powerOn() }
        }
    }

    func didBoot() { if state == .awaitingReboot { state = .current } }

    private func announce(_ action: String) {
        let world = host.world
        let node = world.swarm.nodes[host.number]
        world.note("\(host.name) \(action)")
        if node.availability != .drain
            || world.swarm.tasks.contains(where: { $0.node === node && $0.state == .running })
        {
            world.fail("\(host.name) \(action) before its drain has finished.")
        }
    }
}
