import Systems

/// etcd's keys, and the three Patronis with their servers. It checks that no primary lacks an acknowledged commit.
///
/// Like the real Patroni, each member acts on keys that it has read earlier, and a primary renews its lease without
/// looking at the lock. A primary can therefore go on for a moment after its lock has been deleted.
final class PatroniModel {
    fileprivate struct Sync: Equatable {
        var leader: Int
        var standbys: Set<Int>
        var revision: Int
    }

    final class Member {
        var bootID = 0
        var isPrimary = false
        var following: Int?
        /// The IDs of the commits in its log.
        var log: [Int] = []
        /// The standbys whose confirmation a commit waits for.
        var awaited: Set<Int> = []
        var fenced: Set<String> = []
        var lastRenewal = Duration.zero
        fileprivate var view: (leader: Int?, sync: Sync)?
    }

    private static let leaseTime = Duration.seconds(20)
    private static let retryTimeout = Duration.seconds(7)

    private unowned let world: World
    let members = World.hostNames.map { _ in Member() }
    private var entries: [String: PatroniKeys.Entry] = [:]
    private var sync = Sync(leader: 0, standbys: [], revision: 0)
    private var leaseEnd = Duration.zero
    private var acknowledged: [Int] = []
    private var lastAcknowledgement = Duration.zero

    init(_ world: World) { self.world = world }

    var keys: PatroniKeys { PatroniKeys(entries) }
    var isWriting: Bool { !acknowledged.isEmpty && world.now - lastAcknowledgement < .seconds(1) }
    private var leader: Int? { entries[PatroniKeys.leaderKey].flatMap { World.hostNames.firstIndex(of: $0.value) } }

    func commit(_ transaction: EtcdTransaction) -> Bool {
        guard transaction.revisions.allSatisfy({ entries[$0.key]?.revision ?? 0 == $0.value }) else { return false }
        if transaction.key == PatroniKeys.leaderKey { checkCall() }
        entries[transaction.key] = transaction.value.map { PatroniKeys.Entry(value: $0, revision: world.newID()) }
        return true
    }

    func link(of host: SimulatedHost) -> CalledElection.Link {
        guard host.runsEngines, let primary = members[host.number].following else { return CalledElection.Link() }
        return CalledElection.Link(
            primary: world.hosts[primary].address,
            isStreaming: streams(host.number, from: primary)
        )
    }

    func step() {
        if leader != nil, world.now > leaseEnd, world.hosts.contains(where: world.network.isInMajority) {
            entries[PatroniKeys.leaderKey] = nil
            world.note("the lock of PostgreSQL's primary expires")
        }
        for host in world.hosts where host.runsEngines {
            let member = members[host.number]
            if member.bootID != host.bootID {
                (member.bootID, member.isPrimary, member.following, member.view) = (host.bootID, false, nil, nil)
            }
            if world.scheduler.chance(percent: 60) { cycle(on: host) }
            if member.isPrimary { write(on: host.number) }
        }
    }

    private func connects(_ one: Int, _ other: Int) -> Bool {
        world.network.connects(world.hosts[one], world.hosts[other])
            && !members[one].fenced.contains(world.hosts[other].address)
            && !members[other].fenced.contains(world.hosts[one].address)
    }

    private func streams(_ standby: Int, from primary: Int) -> Bool {
        members[standby].following == primary && members[primary].isPrimary && connects(standby, primary)
    }

    private func write(on number: Int) {
        let primary = members[number]
        let standbys = members.indices.filter { streams($0, from: number) }
        primary.log.append(world.newID())
        // A standby with another history is rewound.
        for standby in standbys { members[standby].log = primary.log }
        guard !primary.awaited.isEmpty, primary.awaited.isSubset(of: standbys) else { return }
        if !primary.log.starts(with: acknowledged) {
            world.fail("PostgreSQL on \(World.hostNames[number]) has lost a commit.")
        }
        (acknowledged, lastAcknowledgement) = (primary.log, world.now)
    }

    /// Reads the keys, or acts on those that it has read.
    private func cycle(on host: SimulatedHost) {
        let (number, member) = (host.number, members[host.number])
        guard world.network.isInMajority(host) else {
            if world.now - member.lastRenewal > Self.retryTimeout { member.isPrimary = false }
            return member.view = nil
        }
        guard let view = member.view.take() else { return member.view = (leader, sync) }
        switch view.leader {
        case number where world.now <= leaseEnd || leader != number: lead(as: number, knowing: view.sync)
        case nil: race(as: number, knowing: view.sync)
        case let other: (member.isPrimary, member.following) = (false, other == number ? nil : other)
        }
    }

    private func lead(as number: Int, knowing known: Sync) {
        let member = members[number]
        guard world.now - member.lastRenewal <= Self.leaseTime else { return member.isPrimary = false }
        member.lastRenewal = world.now
        if leader == number { leaseEnd = world.now + Self.leaseTime }
        guard sync == known else { return }
        guard member.isPrimary else {
            sync = Sync(leader: number, standbys: [], revision: world.newID())
            (member.isPrimary, member.following, member.awaited) = (true, nil, [])
            return world.note("PostgreSQL on \(World.hostNames[number]) is promoted")
        }
        let standbys = Set(members.indices.filter { streams($0, from: number) })
        guard standbys != sync.standbys else { return }
        sync = Sync(leader: number, standbys: standbys, revision: world.newID())
        member.awaited = standbys
    }

    private func race(as number: Int, knowing known: Sync) {
        let member = members[number]
        let candidates = known.standbys.union([known.leader])
        let rivals = members.indices.filter { $0 != number && connects($0, number) }
        let isBeaten = rivals.contains {
            members[$0].isPrimary || (candidates.contains($0) && members[$0].log.count > member.log.count)
        }
        guard leader == nil, candidates.contains(number), member.isPrimary || !isBeaten else {
            if !candidates.contains(number) { member.isPrimary = false }
            return
        }
        entries[PatroniKeys.leaderKey] = PatroniKeys.Entry(value: World.hostNames[number], revision: world.newID())
        (leaseEnd, member.lastRenewal) = (world.now + Self.leaseTime, world.now)
    }

    private func checkCall() {
        guard let leader else { return }
        world.note("an agent deletes the lock of PostgreSQL on \(World.hostNames[leader])")
        let listeners = members.indices.filter {
            $0 != leader && members[$0].following == leader && world.hosts[$0].power != .off
        }
        if listeners.contains(where: {
            members[$0].bootID == world.hosts[$0].bootID && !members[$0].fenced.contains(world.hosts[leader].address)
        }) {
            world.fail("The lock of PostgreSQL's primary was deleted while a standby could still confirm its commits.")
        }
    }
}
