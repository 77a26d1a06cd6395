import Planning
import Testing

@testable import Migration

/// Both sides of a move, with a visitor who writes whenever a request could succeed.
private struct Servers {
    var state = OldServerState.serving
    var checkpoint: CutOver.Checkpoint?
    var running: Set<MoveSide>
    /// The side to which the old web server sends requests, or nil while it responds with HTTP 503.
    var receiver: MoveSide?
    var rows: [MoveSide: [Int]] = [:]
    var acknowledged: [Int] = []
    var performed: [CutOver.Step] = []
    let target: MoveSide

    static let failure = Failure(.failed, "the step failed")

    init(movingTo target: MoveSide) {
        self.target = target
        running = [target.other]
        receiver = target.other
        if target == .oldServer { state = .moved }
        visit()
    }

    var recovery: CutOver? {
        CutOver.recovery(from: .init(oldServer: state, runsInEstate: running.contains(.estate), checkpoint: checkpoint))
    }

    mutating func visit() {
        guard let receiver, running.contains(receiver) else { return }
        rows[receiver, default: []].append(acknowledged.count)
        acknowledged.append(acknowledged.count)
    }

    /// Applies a step. A step on the old server that gets only halfway has changed its state and nothing else.
    mutating func apply(_ step: CutOver.Step, halfway: Bool) {
        if step == .stop(.oldServer), state != .moved { state = .stopping }
        if step == .start(.oldServer), state == .moved { state = .stopping }
        if step == .forward { state = .moved }
        if step == .copyFinalChanges { rows[target] = [] }
        guard !halfway else { return }
        switch step {
        case .record(let new): checkpoint = new
        case .prepare, .copyFinalChanges: rows[target] = rows[target.other]
        case .stop(let side):
            running.remove(side)
            if side == .oldServer, state != .moved { receiver = nil }
        case .start(let side):
            running.insert(side)
            if side == .oldServer { (state, receiver) = (.serving, .oldServer) }
        case .forward: receiver = .estate
        case .tryOldServer:
            running.insert(.oldServer)
            receiver = nil
        case .awaitEstateStopped, .confirmOldServerStopped, .checkEstate, .checkOldServer, .cleanUp: break
        }
    }

    /// Runs a cut-over until it ends, or until the job is killed after a number of steps.
    @discardableResult
    mutating func run(_ cutOver: CutOver, failing: Set<CutOver.Step> = [], killedAfter limit: Int = .max)
        -> CutOver.Outcome
    {
        var cutOver = cutOver
        var count = 0
        while let step = cutOver.next, count < limit {
            count += 1
            performed.append(step)
            apply(step, halfway: failing.contains(step))
            if failing.contains(step) { cutOver.fail(Self.failure) } else { cutOver.succeed() }
            visit()
        }
        return cutOver.outcome
    }

    func servesEverything(at side: MoveSide) -> Bool {
        running == [side] && receiver == side && rows[side] == acknowledged && checkpoint == nil
    }
}

@Suite struct `A cut-over` {
    private func steps(to target: MoveSide) -> [CutOver.Step] {
        var servers = Servers(movingTo: target)
        servers.run(CutOver(to: target))
        return servers.performed
    }

    @Test(arguments: MoveSide.allCases)
    func `takes every acknowledged write to the other side`(target: MoveSide) {
        var servers = Servers(movingTo: target)
        let outcome = servers.run(CutOver(to: target))
        #expect(outcome == .runs(at: target))
        #expect(servers.servesEverything(at: target))
    }

    @Test(arguments: MoveSide.allCases)
    func `recovers from any failed step and a kill at any step, even if the recovery is killed too`(target: MoveSide)
        throws
    {
        let faults: [Set<CutOver.Step>] = [[]] + steps(to: target).map { Set([$0]) }
        for failing in faults {
            for first in 0...16 {
                for second in 0...7 {
                    var servers = Servers(movingTo: target)
                    servers.run(CutOver(to: target), failing: failing, killedAfter: first)
                    let interrupted = try #require(servers.recovery, "\(servers.performed)")
                    servers.run(interrupted, killedAfter: second)
                    let last = try #require(servers.recovery, "\(servers.performed)")
                    let outcome = servers.run(last)
                    let side: MoveSide = outcome == .runs(at: .estate) ? .estate : .oldServer
                    #expect(outcome == .runs(at: side))
                    #expect(servers.servesEverything(at: side), "\(servers.performed)")
                }
            }
        }
    }

    @Test(arguments: MoveSide.allCases)
    func `is undone at once if a step fails before visitors reach the new side`(target: MoveSide) {
        for step in steps(to: target).dropFirst(2).dropLast(3) {
            var servers = Servers(movingTo: target)
            let outcome = servers.run(CutOver(to: target), failing: [step])
            #expect(outcome == .undone(Servers.failure), "\(step)")
            #expect(servers.servesEverything(at: target.other), "\(step)")
        }
    }

    @Test func `back to an old server that does not respond returns to the estate, and never lets a visitor in`() {
        var servers = Servers(movingTo: .oldServer)
        let outcome = servers.run(CutOver(to: .oldServer), failing: [.checkOldServer])
        #expect(outcome == .undone(Servers.failure))
        #expect(servers.servesEverything(at: .estate))
        #expect(!servers.performed.contains(.start(.oldServer)))
    }

    @Test(arguments: [CutOver.Step.copyFinalChanges, .checkOldServer])
    func `back is called undone only if the pages respond in the estate again`(step: CutOver.Step) {
        var servers = Servers(movingTo: .oldServer)
        let outcome = servers.run(CutOver(to: .oldServer), failing: [step, .checkEstate])
        #expect(outcome == .incomplete(at: .estate, cause: Servers.failure, problems: [Servers.failure]))
    }

    @Test func `stops nothing if its preparation fails`() {
        var servers = Servers(movingTo: .estate)
        let outcome = servers.run(CutOver(to: .estate), failing: [.prepare])
        #expect(outcome == .stopped(Servers.failure))
        #expect(servers.performed == [.prepare])
    }

    @Test func `restarts the old site even if the estate cannot be paused, and pauses it next time`() throws {
        var servers = Servers(movingTo: .estate)
        let outcome = servers.run(CutOver(to: .estate), failing: [.checkEstate, .stop(.estate)])
        #expect(outcome == .incomplete(at: .oldServer, cause: Servers.failure, problems: [Servers.failure]))
        #expect(servers.receiver == .oldServer)
        #expect(servers.performed.filter { $0 == .stop(.estate) }.count == CutOver.attempts)
        let recovery = try #require(servers.recovery)
        servers.run(recovery)
        #expect(servers.servesEverything(at: .oldServer))
    }

    @Test func `that an earlier release began without a checkpoint is finished or undone`() throws {
        for count in 0...steps(to: .estate).count {
            var servers = Servers(movingTo: .estate)
            servers.run(CutOver(to: .estate), killedAfter: count)
            servers.checkpoint = nil
            let side: MoveSide = servers.running.contains(.estate) ? .estate : .oldServer
            let recovery = try #require(servers.recovery)
            servers.run(recovery)
            #expect(servers.servesEverything(at: side), "\(servers.performed)")
        }
    }

    @Test(arguments: [0, 3])
    func `leaves the choice to the operator if somebody has resumed an incomplete copy`(count: Int) {
        var servers = Servers(movingTo: .estate)
        servers.run(CutOver(to: .estate), killedAfter: count)
        servers.running.insert(.estate)
        #expect(servers.recovery == nil)
    }

    @Test func `is refused while the old web server has a site and the stack has no route`() {
        var plan = MovePlan()
        #expect(plan.missingRoute(of: "wiki", names: []) == nil)
        plan.web = ["nginx"]
        #expect(plan.missingRoute(of: "wiki", names: [])?.what.hasPrefix("wiki has no route") == true)
        #expect(plan.missingRoute(of: "wiki", names: ["wiki.example"]) == nil)
    }

    @Test func `is refused until each decision is accepted by its name`() {
        var report = MoveReport(app: "blog", accepted: ["cron-1", "all"])
        report.decisions = [MoveDecision(name: "cron-1", text: "a job"), MoveDecision(name: "link-2", text: "a link")]
        #expect(report.refusal(onlyDifferences: false)?.words == "link-2: a link")
        #expect(report.refusal(onlyDifferences: true) == nil)
        #expect(report.unknownNames == ["all"])
        report.accepted.append("link-2")
        #expect(report.refusal(onlyDifferences: false) == nil)
    }
}
