import EngineTypes
import Systems
import Testing

@Suite struct `Failover of a lost host` {
    /// One agent of three hosts. Each host's name is also its address and the ID of its node.
    private struct Agent {
        var machine: Failover
        var view: Failover.View
        var now = Duration.seconds(100)

        init(on host: String, leader: String) {
            machine = Failover(address: host, peers: ["a": "a", "b": "b", "c": "c"].filter { $0.key != host })
            view = Failover.View(nodes: nodes(ledBy: leader))
        }

        mutating func miss(_ hosts: String...) {
            view.gone = Set(hosts)
            view.suspects = Set(hosts)
        }

        mutating func actions(_ events: Failover.Event...) -> [Failover.Action] {
            events.map { machine.next(after: $0, seeing: view, now: now) }
        }
    }

    private static func nodes(ledBy leader: String) -> [Failover.Node] {
        ["a", "b", "c"].map { Failover.Node(id: $0, name: $0, address: $0, isLeader: $0 == leader) }
    }

    private let agreed = Failover.Event.votes([PeerReachability(silent: ["c"], gone: ["c"])])
    private let ledByA = Failover.Event.nodes(nodes(ledBy: "a"))
    private let registration = Failover.Action.awaitNodes(.registered, within: .seconds(2))
    private let newLeader = Failover.Action.awaitNodes(.listed, within: .seconds(4))
    private let alert = Failover.Action.watch(.seconds(1))

    /// The leader, after it has marked `c` and `c` has returned.
    private func leaderAfterReturn() -> Agent {
        var agent = Agent(on: "a", leader: "a")
        agent.miss("c")
        _ = agent.actions(.done, agreed, .done, ledByA, .done)
        agent.view.marked = ["c"]
        agent.miss()
        return agent
    }

    @Test func `the leader closes the connections to a lost follower and marks it once`() {
        var agent = Agent(on: "a", leader: "a")
        #expect(agent.actions(.done) == [.watch(.seconds(5))])
        agent.miss("c")
        #expect(
            agent.actions(.done, agreed, .done, ledByA, .done, .done) == [
                .askPeers, .closeConnections(to: "c"), registration, .mark(nodes: ["c"], host: "c"), alert, alert,
            ]
        )
        #expect(agent.machine.lost == ["c"])
    }

    @Test(arguments: [true, false])
    func `a mark that failed or was left out is repeated until the Swarm shows it`(wasListed: Bool) {
        var agent = Agent(on: "a", leader: "a")
        agent.miss("c")
        _ = agent.actions(.done, agreed, .done, wasListed ? ledByA : .nodes(nil), .done)
        for _ in 1...2 {
            agent.now += .seconds(1)
            #expect(agent.actions(.done, .done) == [.mark(nodes: ["c"], host: "c"), alert])
        }
        agent.view.marked = ["c"]
        agent.now += .seconds(1)
        #expect(agent.actions(.done) == [alert])
    }

    @Test func `a manager that becomes the leader later marks the host that it knows to be lost`() {
        var agent = Agent(on: "b", leader: "a")
        agent.miss("c")
        _ = agent.actions(.done, agreed, .done, ledByA)
        agent.now += .seconds(1)
        #expect(agent.actions(.done) == [alert])
        agent.view.nodes = Self.nodes(ledBy: "b")
        #expect(agent.actions(.done) == [.mark(nodes: ["c"], host: "c")])
    }

    @Test func `the first manager calls an election at once, and closes connections only after it`() {
        var agent = Agent(on: "a", leader: "c")
        agent.miss("c")
        #expect(
            agent.actions(.done, agreed, .done, ledByA, .done, ledByA) == [
                .askPeers, .callElection, newLeader, .closeConnections(to: "c"), registration,
                .mark(nodes: ["c"], host: "c"),
            ]
        )
    }

    @Test func `the second manager calls an election only when the first has not won`() {
        var agent = Agent(on: "b", leader: "c")
        agent.miss("c")
        #expect(agent.actions(.done, agreed).last == .awaitNodes(.listed, within: .milliseconds(1500)))
        var leaderless = agent
        #expect(leaderless.actions(.nodes(nil)) == [.callElection])
        #expect(
            agent.actions(ledByA, ledByA, .done, ledByA) == [
                newLeader, .closeConnections(to: "c"), registration, alert,
            ]
        )
    }

    @Test func `a worker only closes its connections, after the time of an election`() {
        var agent = Agent(on: "b", leader: "c")
        agent.view.nodes = []
        agent.miss("c")
        #expect(
            agent.actions(.done, agreed, .done, .done, .nodes(nil), .nodes(nil)) == [
                .askPeers, .sleep(.milliseconds(500)), .closeConnections(to: "c"), registration,
                .awaitNodes(.listed, within: .seconds(1)), alert,
            ]
        )
    }

    @Test(arguments: [[nil], [PeerReachability(silent: [], gone: [])], []] as [[PeerReachability?]])
    func `without the other hosts' agreement it only asks again, quickly at first`(votes: [PeerReachability?]) {
        var agent = Agent(on: "a", leader: "a")
        agent.miss("c")
        #expect(agent.actions(.done, .votes(votes)) == [.askPeers, .watch(.milliseconds(50))])
        agent.now += .seconds(2)
        #expect(agent.actions(.done, .votes(votes)) == [.askPeers, alert])
        #expect(agent.machine.lost.isEmpty)
    }

    @Test(arguments: 1...5) func `a host that returns at any step is not marked`(step: Int) {
        var agent = Agent(on: "a", leader: "c")
        agent.miss("c")
        for (index, event) in [.done, agreed, .done, ledByA, .done, ledByA].enumerated() {
            if index == step { agent.miss() }
            #expect(agent.actions(event) != [.mark(nodes: ["c"], host: "c")])
        }
    }

    @Test(arguments: [true, false]) func `a node that is drained or already down is not marked`(isDrained: Bool) {
        var agent = Agent(on: "a", leader: "a")
        agent.miss("c")
        var nodes = agent.view.nodes
        if isDrained { nodes[2].availability = .drain } else { nodes[2].state = .down }
        #expect(agent.actions(.done, agreed, .done, .nodes(nodes)).last == alert)
    }

    @Test func `a mark goes four seconds after the return, once the host's files work`() {
        var agent = leaderAfterReturn()
        #expect(agent.actions(.done, ledByA).last == alert)
        #expect(agent.machine.lost.isEmpty)
        agent.now += .seconds(5)
        agent.view.withoutFiles = ["c"]
        #expect(agent.actions(.done, ledByA).last == alert)
        agent.view.withoutFiles = []
        #expect(agent.actions(.done, ledByA, .done).suffix(2) == [.unmark(nodes: ["c"]), alert])
    }

    @Test func `a leader that responds slowly after a return is unseated at most once`() {
        var agent = leaderAfterReturn()
        agent.view.marked = []
        #expect(agent.actions(.done, .nodes(nil), .done).contains(.callElection))
        #expect(agent.actions(.done) == [alert])
    }

    @Test func `the leader is checked for half a minute after a return`() {
        var agent = leaderAfterReturn()
        agent.view.marked = []
        let nodes = agent.view.nodes
        #expect(agent.actions(.done, .nodes(nodes)) == [.awaitNodes(.hasLeader, within: .seconds(2)), alert])
        agent.now += .seconds(30)
        #expect(agent.actions(.done) == [alert])
    }

    /// Host `a`, at the moment when it reaches the others again.
    private func agentAfterPartition(of seconds: Int, leader: String = "a") -> Agent {
        var agent = Agent(on: "a", leader: leader)
        agent.miss("b", "c")
        _ = agent.actions(.done, .votes([]))
        agent.now += .seconds(seconds)
        agent.miss()
        return agent
    }

    private func votes(wereCutOff: Bool?) -> Failover.Event {
        .votes([PeerReachability(silent: [], wasCutOff: wereCutOff), nil])
    }

    @Test func `after all hosts were cut apart, the former leader calls elections until there is a leader`() {
        var agent = agentAfterPartition(of: 25)
        let check = Failover.Action.awaitNodes(.hasLeader, within: .milliseconds(500))
        for _ in 1...2 {
            let actions = agent.actions(.done, votes(wereCutOff: true), .nodes(nil), .done)
            #expect(actions == [.askPeers, check, .callElection, alert])
        }
        #expect(agent.actions(.done, votes(wereCutOff: true), ledByA, .done) == [.askPeers, check, alert, alert])
    }

    @Test(arguments: [false, nil])
    func `a former leader that was cut off alone does not unseat its successor`(wereCutOff: Bool?) {
        var agent = agentAfterPartition(of: 25)
        #expect(agent.actions(.done, votes(wereCutOff: wereCutOff)) == [.askPeers, alert])
        agent.now += .seconds(30)
        #expect(agent.actions(.done) == [alert])
    }

    @Test func `a follower only tells the others that it was cut off, for half a minute`() {
        var agent = agentAfterPartition(of: 25, leader: "b")
        #expect(agent.actions(.done) == [alert])
        #expect(agent.machine.wasCutOff)
        agent.now += .seconds(30)
        _ = agent.actions(.done)
        #expect(!agent.machine.wasCutOff)
    }

    @Test func `a partition that the leader has survived causes no election`() {
        var agent = agentAfterPartition(of: 9)
        #expect(agent.actions(.done) == [alert])
        #expect(!agent.machine.wasCutOff)
    }

    @Test func `an election is called when a returning manager has unseated the leader`() {
        var agent = leaderAfterReturn()
        agent.view.marked = []
        #expect(
            agent.actions(.done, .nodes(nil), .done) == [
                .awaitNodes(.hasLeader, within: .seconds(2)), .callElection, alert,
            ]
        )
        agent.now += .seconds(30)
        #expect(agent.actions(.done) == [alert])
    }
}
