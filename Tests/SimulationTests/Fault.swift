import Systems

/// Something that goes wrong for a while.
struct Fault {
    enum Kind: String, CaseIterable {
        case powerCut = "HOST loses power"
        case blackout = "all hosts lose power, and HOST returns last"
        case frozenHost = "HOST freezes"
        case agentCrash = "the agent on HOST crashes"
        case allAgentsCrash = "all agents crash"
        case frozenAgent = "the agent on HOST freezes"
        case cutOff = "HOST is cut off"
        case deaf = "HOST receives nothing"
        case cutLink = "the link between HOST and OTHER is cut"
        case oneWayCut = "the packets from HOST to OTHER are lost"
        case partition = "all hosts are cut apart"
        case flapping = "the link of HOST flaps"
        case unreliable = "the messages of HOST are lost, late and repeated"
        case slowCeph = "Ceph delays some changes by seconds"
        case mountCrash = "the CephFS client on HOST crashes"
        case databaseCrash = "MariaDB on HOST crashes"
        case databaseStall = "MariaDB on HOST stalls"
        case slowStarts = "containers take ten seconds to start"
        case redeployment = "all services are redeployed"
    }

    /// A step of a host after which a fault is most dangerous. Faults at random times would rarely hit it.
    enum Moment: CaseIterable {
        case lockingVolume, releasingVolume, mounting, leadingSwarm, pausingNode, restartingDatabase, joiningDatabase
        case draining, installing, addingReplica
        case releasing, rollingBack
    }

    private typealias Repair = () -> Void
    private typealias Direction = (from: Int, to: Int)

    var kind: Kind
    var host: Int
    /// The second host of a link, counted from the first.
    var otherOffset = 1
    var start = Duration.zero
    /// How long the fault lasts, or nil if only the agents can repair it.
    var duration: Duration?
    /// If this is set, the fault hits the first host that reaches this moment after the fault's start.
    var moment: Moment?

    private var other: Int { (host + otherOffset) % World.hostNames.count }

    func schedule(in world: World) {
        world.faultsEnd = max(world.faultsEnd, world.now + start)
        world.scheduler.after(start) {
            if moment == nil { begin(in: world) } else { world.waitingFaults.append(self) }
        }
    }

    private func begin(in world: World) {
        let title = kind.rawValue.replacing("HOST", with: World.hostNames[host]).replacing(
            "OTHER",
            with: World.hostNames[other]
        )
        world.note(title, kind: .fault)
        world.faultsEnd = max(world.faultsEnd, world.now)
        guard let repair = inject(on: world.hosts[host]), let duration else { return }
        world.faultsEnd = max(world.faultsEnd, world.now + duration)
        world.scheduler.after(duration) {
            world.note("over: \(title)", kind: .fault)
            repair()
        }
    }

    private func inject(on target: SimulatedHost) -> Repair? {
        let world = target.world
        switch kind {
        case .blackout:
            for other in target.others {
                other.powerOff()
                world.scheduler.after(milliseconds: 500...10_000) { other.powerOn() }
            }
            fallthrough
        case .powerCut:
            target.powerOff()
            return { target.powerOn() }
        case .frozenHost:
            target.freeze()
            return target.thaw
        case .agentCrash:
            target.killAgent()
            return { target.whenRunning(target.startAgent) }
        case .allAgentsCrash:
            for host in world.hosts { host.killAgent() }
            return { for host in world.hosts { host.whenRunning(host.startAgent) } }
        case .frozenAgent:
            target.agent?.freeze()
            return target.agent?.thaw
        case .cutOff, .deaf, .cutLink, .oneWayCut, .partition: return cut(world.network)
        case .flapping:
            flap(in: world, until: world.now + (duration ?? .zero))
            return {}
        case .unreliable:
            target.isUnreliable = true
            return { target.isUnreliable = false }
        case .slowCeph:
            world.ceph.isSlow = true
            return { world.ceph.isSlow = false }
        case .slowStarts:
            world.areStartsSlow = true
            return { world.areStartsSlow = false }
        case .mountCrash: target.whenRunning(target.mount.crash)
        case .databaseCrash: target.whenRunning { target.member.kill(leaving: .failed) }
        case .databaseStall:
            target.member.isStalled = target.member.isSynced
            return { target.member.isStalled = false }
        case .redeployment: for service in world.swarm.services { world.swarm.restart(service.name) }
        }
        return nil
    }

    private func isCut(_ direction: Direction) -> Bool {
        switch kind {
        case .deaf: direction.to == host
        case .oneWayCut: direction == (host, other)
        case .cutLink: direction == (host, other) || direction == (other, host)
        case .partition: true
        default: direction.from == host || direction.to == host
        }
    }

    private func cut(_ network: NetworkModel) -> Repair {
        let hosts = World.hostNames.indices
        let all: [Direction] = hosts.flatMap { from in hosts.filter { $0 != from }.map { (from, $0) } }
        let directions = all.filter(isCut)
        for direction in directions { network.cut(from: direction.from, to: direction.to) }
        return { for direction in directions { network.repair(from: direction.from, to: direction.to) } }
    }

    private func flap(in world: World, until end: Duration) {
        guard world.now < end else { return }
        let repair = cut(world.network)
        world.scheduler.after(min(end - world.now, world.scheduler.delay(milliseconds: 500...8000))) {
            repair()
            world.scheduler.after(milliseconds: 500...8000) { flap(in: world, until: end) }
        }
    }
}

extension SimulatedHost {
    /// Starts the faults that are waiting for this moment.
    func reach(_ moment: Fault.Moment) {
        for var fault in world.waitingFaults where fault.moment == moment {
            (fault.host, fault.moment) = (number, nil)
            fault.start = world.scheduler.delay(milliseconds: world.scheduler.chance(percent: 50) ? 0...20 : 0...2500)
            fault.schedule(in: world)
        }
        world.waitingFaults.removeAll { $0.moment == moment }
    }
}
