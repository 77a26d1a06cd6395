import Dispatch
import Estate
import Systems

/// A healthy estate, a sequence of faults, and the time that the estate needs to recover.
struct History {
    struct Outcome: Equatable {
        let violation: String?
        let timeline: Timeline
        /// The moments that a fault has waited for in vain.
        let missedMoments: [Fault.Moment]
    }

    enum ReleaseKind { case good, broken }

    private static let recoveryLimit = Duration.seconds(600)
    /// The time within which two hosts must have taken over from the third, if nothing else is wrong.
    private static let failoverLimit = Duration.seconds(20)
    /// The estate counts as whole once it has stayed so for this long.
    private static let stablePeriod = Duration.seconds(3)
    /// The time within which rebalancing begins after a host has returned.
    private static let rebalancingLimit = Duration.seconds(50)

    /// Decides the delays and the order of concurrent work.
    var seed: UInt64
    var storage = StorageEngine.ceph
    /// The hosts that find new packages when the faults begin. With any, the estate also rebalances automatically.
    var outdatedHosts: [Int] = []
    /// The release that begins just before the faults.
    var release: ReleaseKind?
    var faults: [Fault]

    /// Runs the history on a thread of its own, outside of any task.
    func run() async -> Outcome {
        await withCheckedContinuation { continuation in
            DispatchQueue(label: "simulation").async {
                let world = World(seed: seed, storage: storage, hasMaintenance: !outdatedHosts.isEmpty)
                world.shop = release.map { ShopModel(world, isBroken: $0 == .broken) }
                world.scheduler.jobs.collect {
                    play(in: world)
                    world.shutDown()
                }
                let missed: [Fault.Moment] = world.waitingFaults.compactMap(\.moment)
                let outcome = Outcome(violation: world.violation, timeline: world.timeline, missedMoments: missed)
                continuation.resume(returning: outcome)
            }
        }
    }

    private func play(in world: World) {
        for host in world.hosts {
            host.powerOn(bootMilliseconds: 0...200)
            host.member.start(bootstrapping: host.number == 0)
        }
        awaitHealth(of: world, after: "its first start")
        if release != nil { beginRelease(in: world) }
        let start = world.now
        for number in outdatedHosts { world.hosts[number].packages.state = .outdated }
        for fault in faults where fault.moment != .releasing { fault.schedule(in: world) }
        if let loss = onlyHostLoss, !world.hasMaintenance, release == nil {
            advance(world, to: start + loss.start + Self.failoverLimit)
            if let outage = world.outage(among: world.hosts[loss.host].others) {
                world.fail("The other hosts have not taken over within \(Self.failoverLimit): \(outage).")
            }
        }
        awaitHealth(of: world, after: "the last fault")
        guard world.hasMaintenance else { return }
        advance(world, to: world.now + Self.rebalancingLimit)
        awaitHealth(of: world, after: "the last fault")
    }

    private func beginRelease(in world: World) {
        // The agents need a moment to find the route's tasks.
        advance(world, to: world.now + .seconds(5))
        world.waitingFaults += faults.filter { $0.moment == .releasing }
        world.swarm.leader?.agent?.beginRelease()
        let end = world.now + .seconds(10)
        while world.shop?.release == nil, world.now < end { world.step() }
        if world.shop?.release?.baseline.pages.count != 1 {
            world.fail("The release has not begun with a working page.")
        }
    }

    /// The history's only fault, if it takes one host away for longer than a failover may take.
    private var onlyHostLoss: Fault? {
        guard faults.count == 1, [.powerCut, .frozenHost, .cutOff, .deaf].contains(faults[0].kind) else { return nil }
        return faults.first { $0.duration ?? .zero > Self.failoverLimit + World.tick }
    }

    private func advance(_ world: World, to time: Duration) {
        while world.now < time, world.violation == nil { world.step() }
    }

    private func awaitHealth(of world: World, after event: String) {
        var lastDamage = world.now
        while world.now - max(lastDamage, world.faultsEnd) < Self.stablePeriod, world.violation == nil {
            world.step()
            guard world.now >= world.faultsEnd, let damage = world.damage else { continue }
            lastDamage = world.now
            if world.now > world.faultsEnd + Self.recoveryLimit {
                world.fail("The estate is not whole \(Self.recoveryLimit) after \(event): \(damage).")
            }
        }
    }
}
