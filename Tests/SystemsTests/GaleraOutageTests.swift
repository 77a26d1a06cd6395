import Planning
import Systems
import Testing

/// All members were down together.
@Suite struct `Bringing Galera back` {
    static func view(_ members: [String], number: Int = 3, own: String) -> HostDatabase.View {
        HostDatabase.View(number: number, members: members, own: own)
    }

    /// Positions of a, b and c, and who goes on.
    static let together: [([Int], String)] = [
        ([8, 7, 7], "a"), ([7, 8, 7], "b"), ([7, 7, 8], "c"), ([5, 5, 5], "a"), ([0, 0, 1], "c"),
    ]

    @Test(arguments: together)
    func `the most advanced member bootstraps at once when all hosts are reachable`(changes: [Int], elected: String) {
        var world = GaleraWorld()
        for (name, change) in zip(GaleraWorld.names, changes) { world.hosts[name] = .down(change) }
        #expect(world.agents() == .act([.recover(host: elected, without: [])]))
    }

    @Test func `the same member is chosen whether the units failed or stopped`() {
        for units in [[HostDatabase.Unit.failed, .stopped, .failed], [.stopped, .failed, .stopped]] {
            var world = GaleraWorld()
            for (name, unit) in zip(GaleraWorld.names, units) { world.hosts[name] = .down(4, unit) }
            #expect(world.agents() == .act([.recover(host: "a", without: [])]))
        }
    }

    @Test func `the member that stopped last wins a tie`() {
        let world = GaleraWorld(hosts: ["a": .down(9), "b": .down(9), "c": .down(9, wasLast: true)])
        #expect(world.agents() == .act([.recover(host: "c", without: [])]))
    }

    @Test func `newer data outranks the flag for having stopped last`() {
        let world = GaleraWorld(hosts: ["a": .down(8), "b": .down(9), "c": .down(7, wasLast: true)])
        #expect(world.agents() == .act([.recover(host: "b", without: [])]))
    }

    @Test func `only apply starts a manually stopped cluster`() {
        var world = GaleraWorld(hosts: ["a": .down(9), "b": .down(9), "c": .down(9, wasLast: true)])
        for name in GaleraWorld.names { world.hosts[name]?.isHeld = true }
        #expect(world.agents() == .wait("`trivet apply`: MariaDB on c was stopped"))
        #expect(world.apply() == .act([.recover(host: "c", without: [])]))
    }

    @Test func `a member without data is not a bootstrap candidate`() {
        let world = GaleraWorld(hosts: ["a": .down(nil), "b": .down(7), "c": .down(6)])
        #expect(world.agents() == .act([.recover(host: "b", without: [])]))
    }

    private static var majority: GaleraWorld {
        let three = ["u1", "u2", "u3"]
        return GaleraWorld(hosts: [
            "a": .down(7, view: view(three, own: "u1")), "b": .down(8, view: view(three, own: "u2")),
        ])
    }

    @Test func `two members that were a majority recover without the third once it has had time to boot`() {
        var world = Self.majority
        world.hosts["a"]?.routersConfirm = true
        world.leaderless = 14
        #expect(world.agents() == .wait("c"))
        world.leaderless = 15
        #expect(world.agents() == .act([.recover(host: "b", without: ["c"])]))
    }

    @Test func `a majority waits for the missing member until all routers confirm commits`() {
        var world = Self.majority
        world.leaderless = 10_000
        guard case .decide(let failure) = world.agents() else {
            Issue.record("they did not wait")
            return
        }
        #expect(failure.next?.contains("trivet db recover b") == true)
    }

    @Test(arguments: [true, false])
    func `no member continues without one that may have restarted the cluster`(wasLast: Bool) {
        var world = Self.majority
        world.hosts["a"]?.routersConfirm = true
        world.hosts["a"]?.founders = ["c"]
        world.hosts["b"]?.wasLast = wasLast
        world.leaderless = 10_000
        guard case .decide(let failure) = world.agents() else {
            Issue.record("they did not wait")
            return
        }
        #expect(failure.what.contains("c cannot be reached, and may have restarted"))
    }

    @Test func `a second outage does not restart the cluster from a history that it has abandoned`() {
        var world = GaleraWorld(hosts: ["a": .down(243), "b": .down(241), "c": .down(240)])
        world.hosts["b"]?.forks = [.init(from: .init(GaleraWorld.cluster, 238), without: ["a"])]
        #expect(world.agents() == .act([.recover(host: "b", without: [])]))
    }

    @Test func `a recovered member commits alone only until a majority has joined it`() {
        let formation = GaleraFormation(goal: GaleraWorld.goal, isApply: false)
        let from = HostDatabase.Position(GaleraWorld.cluster, 7)
        let forced = HostDatabase.Fork(from: from, without: ["b", "c"], exemptsFromMajority: true)
        #expect(formation.current([forced], GaleraState(hosts: ["a": .synced()])) == [forced])
        let joined = GaleraState(hosts: ["a": .synced(), "b": .synced()])
        #expect(formation.current([forced], joined) == [HostDatabase.Fork(from: from, without: ["c"])])
    }

    @Test func `a member that the others have left is a problem that names the way forward`() {
        var alone = HostDatabase.synced()
        alone.live?.size = 1
        let status = DatabaseStatus(GaleraWorld.goal, hosts: ["a": alone])
        #expect(status.problems.first?.contains("`trivet db recover a`") == true)
        alone.live?.isExemptFromMajority = true
        #expect(DatabaseStatus(GaleraWorld.goal, hosts: ["a": alone]).problems.isEmpty)
    }

    /// The views of a and b, after c and one of them had gone on alone; and no views at all.
    static let minorities: [(HostDatabase.View?, HostDatabase.View?)] = [
        (view(["u1", "u3"], number: 4, own: "u1"), view(["u1", "u2", "u3"], number: 3, own: "u2")),
        (view(["u3", "u9"], number: 5, own: "u1"), view(["u1", "u2", "u3"], number: 3, own: "u2")),
        (nil, view(["u1", "u2", "u3"], number: 3, own: "u2")), (nil, nil),
        (view(["u1", "u4", "u3"], number: 3, own: "u1"), view(["u1", "u2", "u3"], number: 3, own: "u2")),
    ]

    @Test(arguments: minorities)
    func `two members that were not a majority require manual action`(
        first: HostDatabase.View?,
        second: HostDatabase.View?
    ) {
        var world = GaleraWorld(hosts: ["a": .down(7, view: first), "b": .down(8, view: second)])
        // Otherwise the rule about unconfirmed commits would refuse too, and hide a wrong count.
        world.hosts["a"]?.routersConfirm = true
        world.leaderless = 10_000
        for decision in [world.agents(), world.apply()] {
            guard case .decide(let failure) = decision else {
                Issue.record("\(decision)")
                continue
            }
            #expect(failure.next?.contains("trivet db recover b") == true)
        }
    }

    @Test func `two members whose last views share a number but not their members are no majority`() {
        var world = Self.majority
        world.hosts["a"]?.routersConfirm = true
        world.hosts["b"]?.view = Self.view(["u1", "u2", "u4"], own: "u2")
        world.leaderless = 10_000
        guard case .decide(let failure) = world.agents() else {
            Issue.record("they did not wait")
            return
        }
        #expect(failure.what.contains("are not a majority"))
    }

    @Test func `manual action is not requested while hosts may still be starting`() {
        var world = GaleraWorld(hosts: ["a": .down(7)])
        world.leaderless = 14
        #expect(world.agents() == .wait("b, c"))
    }

    @Test func `the member that stopped last may recover alone`() {
        let world = GaleraWorld(hosts: ["b": .down(9, wasLast: true)])
        #expect(world.agents() == .act([.recover(host: "b", without: ["a", "c"])]))
    }

    @Test func `a non-primary member becomes primary again only if it has the newest data`() {
        var world = GaleraWorld(hosts: ["a": .lonely(9), "b": .down(9), "c": .down(8)])
        #expect(world.agents() == .act([.revive(host: "a", without: [])]))
        world.hosts["b"] = .down(10)
        #expect(world.agents() == .act([.stop(host: "a", reason: "b has newer data")]))
    }

    @Test func `no decision is made while a member is bootstrapping or stopping`() {
        for busy in [HostDatabase(unit: .starting, isBootstrapping: true), HostDatabase(unit: .stopping)] {
            var world = GaleraWorld(hosts: ["a": .down(9), "b": .down(9), "c": busy])
            world.leaderless = 10_000
            guard case .wait = world.agents() else {
                Issue.record("it was decided")
                return
            }
        }
    }

    @Test func `a member that waits to join a cluster without a quorum is stopped after a delay`() {
        var world = GaleraWorld(hosts: ["a": HostDatabase(unit: .starting), "b": .down(9), "c": .down(9)])
        guard case .wait = world.agents() else {
            Issue.record("it was stopped at once")
            return
        }
        world.leaderless = 15
        #expect(
            world.agents() == .act([.stop(host: "a", reason: "it is waiting to join a cluster that has no quorum")])
        )
    }

    @Test func `different histories require manual action`() {
        let world = GaleraWorld(hosts: ["a": .down(9), "b": .down(9, cluster: "other"), "c": .down(9)])
        guard case .decide(let failure) = world.agents() else {
            Issue.record("it was decided")
            return
        }
        #expect(failure.words == "a: 6a1c, transaction 9\nb: other, transaction 9\nc: 6a1c, transaction 9")
    }

    @Test func `an unreadable position requires manual action`() {
        let world = GaleraWorld(hosts: [
            "a": .down(9), "b": HostDatabase(unit: .failed, unreadable: "corrupt"), "c": .down(9),
        ])
        guard case .decide(let failure) = world.agents() else {
            Issue.record("it was decided")
            return
        }
        #expect(failure.host == "b")
    }
}
