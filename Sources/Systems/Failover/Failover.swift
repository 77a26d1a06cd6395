import EngineTypes

/// The state machine that handles the loss of a host. It calls an election if the host was the Swarm leader, closes the
/// connections to it, and labels its node so that services move away. Each step is harmless after a false alarm, and
/// Swarm would do the same later. See docs/internals/failover.md.
package struct Failover: Sendable {
    private struct LostHost {
        var name: String
        var address: String
    }

    /// The steps that follow once a host is declared lost, in order.
    private enum Step {
        case awaitingOtherElection, electing, awaitingLeader, closingConnections, awaitingRegistration, listingNodes
    }

    private enum State {
        case watching
        case voting(own: PeerReachability, known: Set<String>)
        case losing(LostHost, Step)
        case checkingLeaderAfterReturn
        case askingAboutPartition
        case checkingLeaderAfterPartition
        case endingRound
        case correctingMarks
    }

    private let address: String
    private let peers: [String: String]
    private var state = State.watching
    private var pause = Timeouts.idlePause
    private var gone: Set<String> = []
    /// The time at which the set of unreachable hosts last changed.
    private var changed = Duration.zero
    /// The time of the most recent step towards labelling a node as lost.
    private var lastMarking = Duration.zero
    /// The hosts that had been declared lost and became reachable again at the latest change in reachability.
    private var returned: Set<String> = []
    private var lostMajority = LostMajority()
    /// Whether this host has recently been cut off from the majority, and has not seen a Swarm leader since.
    private var lacksLeader = false
    /// Whether this host has recently been cut off from the majority.
    package private(set) var wasCutOff = false
    /// The names of the hosts that all other hosts agree are down.
    package private(set) var lost: Set<String> = []

    package static let firstAction = Action.watch(Timeouts.idlePause)

    /// Creates the failover state machine for this host.
    ///
    /// - Parameters:
    ///   - address: this host's private address.
    ///   - peers: the addresses of all other hosts, by name.
    package init(address: String, peers: [String: String]) {
        self.address = address
        self.peers = peers
    }

    /// Returns the next action. `now` is the time since this state machine was created.
    package mutating func next(after event: Event, seeing view: View, now: Duration) -> Action {
        let listed: [Node]? = if case .nodes(let nodes) = event { nodes } else { nil }
        let action: Action?
        switch state {
        case .watching: action = beginRound(view, now: now)
        case .voting(let own, let known): action = count(event, own: own, known: known, view, now: now)
        case .losing(let host, let step):
            lastMarking = now
            action = advance(host, from: step, listed: listed, view)
        case .checkingLeaderAfterReturn where listed == nil:
            // Call only one election. A busy leader also responds late, and each further call would unseat it again.
            returned = []
            action = enter(.endingRound, .callElection)
        case .askingAboutPartition: action = checkLeaderIfAllWereCutOff(event)
        case .checkingLeaderAfterPartition:
            lacksLeader = listed == nil
            action = lacksLeader ? enter(.endingRound, .callElection) : nil
        case .checkingLeaderAfterReturn, .endingRound: action = nil
        case .correctingMarks: action = enter(.watching, .watch(pause))
        }
        return action ?? repeatMark(view, now: now) ?? endRound(view, now: now)
    }

    private mutating func beginRound(_ view: View, now: Duration) -> Action? {
        let known = lost
        if view.gone != gone {
            gone = view.gone
            changed = now
            returned = known.subtracting(gone)
        }
        lost.formIntersection(gone)
        noteMajority(now: now)
        pause = now - changed < Timeouts.alertPeriod ? Timeouts.alertPause : Timeouts.idlePause
        guard gone.isSubset(of: known) else {
            return enter(.voting(own: PeerReachability(silent: gone, gone: gone), known: known), .askPeers)
        }
        // Only the former leader is sure to have the longest Raft log, which it needs to win an election.
        if lacksLeader, view.nodes.isLed(by: address) { return enter(.askingAboutPartition, .askPeers) }
        // After a host returns, check that the Swarm still has a leader. A returning manager with a higher Raft term
        // unseats the leader but cannot win itself, and the others may not notice for 10 s.
        guard !returned.isEmpty, now - changed < Timeouts.returnPeriod, let rank = rank(in: view, without: returned)
        else { return nil }
        let timeout = Timeouts.leaderAfterReturn + Timeouts.electionStagger * rank
        return enter(.checkingLeaderAfterReturn, .awaitNodes(.hasLeader, within: timeout))
    }

    private func isMajority(_ hosts: Int) -> Bool { hosts * 2 > peers.count + 1 }

    private mutating func noteMajority(now: Duration) {
        let hasMajority = isMajority(peers.count + 1 - gone.count)
        lostMajority.note(hasMajority: hasMajority, now: now)
        let isNews = !wasCutOff || !hasMajority
        wasCutOff = lostMajority.isRecent(at: now)
        lacksLeader = wasCutOff && (lacksLeader || isNews)
    }

    /// Leaves the Swarm alone if the other hosts have kept a majority, because they have elected another leader.
    private mutating func checkLeaderIfAllWereCutOff(_ event: Event) -> Action? {
        guard case .votes(let votes) = event, isMajority(votes.count { $0?.wasCutOff == true } + 1) else { return nil }
        return enter(.checkingLeaderAfterPartition, .awaitNodes(.hasLeader, within: Timeouts.leaderAfterPartition))
    }

    private mutating func count(_ event: Event, own: PeerReachability, known: Set<String>, _ view: View, now: Duration)
        -> Action?
    {
        guard case .votes(let votes) = event, let name = own.lost(others: votes, hosts: peers.count + 1, known: known),
            let address = peers[name]
        else {
            if now - changed < Timeouts.votePeriod { pause = Timeouts.votePause }
            return nil
        }
        lost.insert(name)
        let host = LostHost(name: name, address: address)
        guard let rank = rank(in: view) else {
            return enter(.losing(host, .awaitingLeader), .sleep(Timeouts.workerDelay))
        }
        guard view.nodes.isLed(by: address) else { return closeConnections(to: host, view) }
        // The first manager by name calls the election. It loses if another has a longer Raft log, and the next manager
        // then tries.
        guard rank > 0 else { return enter(.losing(host, .electing), .callElection) }
        return enter(
            .losing(host, .awaitingOtherElection),
            .awaitNodes(.listed, within: Timeouts.electionStagger * rank)
        )
    }

    private mutating func advance(_ host: LostHost, from step: Step, listed: [Node]?, _ view: View) -> Action? {
        switch step {
        case .awaitingOtherElection where listed == nil: enter(.losing(host, .electing), .callElection)
        // Wait for a Swarm leader before closing connections, because Docker's sessions hang for 5 s if they end
        // without one.
        case .awaitingOtherElection, .electing:
            enter(.losing(host, .awaitingLeader), .awaitNodes(.listed, within: Timeouts.newLeader))
        case .awaitingLeader: closeConnections(to: host, view)
        // Wait for the nodes to register first, because Swarm may forget a task that finds no ready node.
        case .closingConnections:
            enter(.losing(host, .awaitingRegistration), .awaitNodes(.registered, within: Timeouts.nodeRegistration))
        case .awaitingRegistration where listed == nil:
            enter(.losing(host, .listingNodes), .awaitNodes(.listed, within: Timeouts.nodeList))
        case .awaitingRegistration, .listingNodes: mark(host, among: listed ?? [], view)
        }
    }

    private mutating func closeConnections(to host: LostHost, _ view: View) -> Action? {
        guard view.gone.contains(host.name) else { return nil }
        return enter(.losing(host, .closingConnections), .closeConnections(to: host.address))
    }

    private mutating func mark(_ host: LostHost, among nodes: [Node], _ view: View) -> Action? {
        let own = nodes.markable(at: host.address)
        guard nodes.isLed(by: address), view.gone.contains(host.name), !own.isEmpty else { return nil }
        return enter(.endingRound, .mark(nodes: own, host: host.name))
    }

    /// Retries labelling a lost node. The label is missing if Docker rejected the update or the Swarm had no leader.
    private mutating func repeatMark(_ view: View, now: Duration) -> Action? {
        guard view.nodes.isLed(by: address), now - lastMarking >= Timeouts.markRetry else { return nil }
        for name in lost.intersection(view.gone).sorted() {
            let unmarked = view.nodes.markable(at: peers[name]).filter { !view.marked.contains($0) }
            guard !unmarked.isEmpty else { continue }
            lastMarking = now
            return enter(.correctingMarks, .mark(nodes: unmarked, host: name))
        }
        return nil
    }

    /// Ends a failover check. On the Swarm leader, this removes the lost label from nodes that have recovered.
    private mutating func endRound(_ view: View, now: Duration) -> Action {
        let recovered = view.nodes.filter { node in
            view.marked.contains(node.id) && node.state == .ready && !view.suspects.contains(node.address)
                && (!view.withoutFiles.contains(node.name) || node.address == address)
        }
        guard now - changed > Timeouts.unmarkDelay, view.nodes.isLed(by: address), !recovered.isEmpty else {
            return enter(.watching, .watch(pause))
        }
        return enter(.correctingMarks, .unmark(nodes: recovered.map(\.id)))
    }

    /// This host's position among the reachable Swarm managers, or nil on a worker.
    private func rank(in view: View, without excluded: Set<String> = []) -> Int? {
        let managers = view.nodes.filter { node in
            node.isReachableManager && !excluded.contains(node.name) && !view.suspects.contains(node.address)
        }
        return managers.firstIndex { $0.address == address }
    }

    private mutating func enter(_ next: State, _ action: Action) -> Action {
        state = next
        return action
    }
}

extension [Failover.Node] {
    fileprivate func isLed(by address: String) -> Bool { contains { $0.isLeader && $0.address == address } }

    /// The IDs of the nodes at this address from which Swarm has not yet moved the tasks by itself.
    fileprivate func markable(at address: String?) -> [String] {
        filter { $0.address == address && $0.availability == .active && $0.state != .down }.map(\.id)
    }
}
