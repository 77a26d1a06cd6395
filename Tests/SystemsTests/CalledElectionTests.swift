import Testing

@testable import Systems

/// Each test is told from the side of the standby `b`. The primary `a` has held its lock since revision 7.
@Suite struct CalledElectionTests {
    private typealias Link = CalledElection.Link

    private static let ownKey = PatroniKeys.reportKey(of: "b")
    private static let withdrawal = CalledElection.Action.withdraw(EtcdTransaction(key: ownKey, value: ""))

    private func election(fenced: Set<String>) -> CalledElection {
        let members = ["a", "b", "c"].map { PostgresCluster.Member(host: $0, address: "\($0).invalid") }
        return CalledElection(host: "b", cluster: PostgresCluster(members: members), fenced: fenced)
    }

    /// Every report has the revision 20.
    private func keys(leader: String = "a", reports: [String: String] = [:]) -> PatroniKeys {
        var entries = [PatroniKeys.leaderKey: PatroniKeys.Entry(value: leader, revision: 7)]
        for (host, claim) in reports {
            entries[PatroniKeys.reportKey(of: host)] = PatroniKeys.Entry(value: claim, revision: 20)
        }
        return PatroniKeys(entries)
    }

    private func actionAfterLoss(reports: [String: String], link: Link = Link()) -> CalledElection.Action? {
        election(fenced: ["a"]).action(lost: ["a"], keys: keys(reports: reports), link: link)
    }

    private func report(replacing revision: Int) -> CalledElection.Action {
        .report(EtcdTransaction(key: Self.ownKey, value: "7", revisions: [Self.ownKey: revision]))
    }

    @Test func `a lost member is fenced before anything else`() {
        #expect(election(fenced: []).urgentAction(lost: ["a", "worker"]) == .fence(["a"]))
        #expect(election(fenced: ["a"]).urgentAction(lost: ["a"]) == nil)
    }

    @Test func `the loss of a standby calls no election`() {
        #expect(election(fenced: ["c"]).action(lost: ["c"], keys: keys(), link: Link()) == nil)
    }

    @Test func `a member reports only once it gets no more changes from the primary`() {
        #expect(actionAfterLoss(reports: [:], link: Link(primary: "a.invalid", isStreaming: true)) == nil)
        #expect(actionAfterLoss(reports: [:], link: Link(primary: "a.invalid")) == report(replacing: 0))
    }

    @Test func `a delayed report cannot overwrite a later change of its key`() {
        #expect(actionAfterLoss(reports: ["b": ""]) == report(replacing: 20))
    }

    @Test(arguments: [nil, "", "6"] as [String?])
    func `the lock stays until every other member has reported against this very lock`(claim: String?) {
        var reports = ["b": "7"]
        reports["c"] = claim
        #expect(actionAfterLoss(reports: reports) == nil)
    }

    @Test func `the lock is deleted only if neither it nor any report has changed meanwhile`() {
        let revisions = [PatroniKeys.leaderKey: 7, Self.ownKey: 20, PatroniKeys.reportKey(of: "c"): 20]
        let deletion = EtcdTransaction(key: PatroniKeys.leaderKey, value: nil, revisions: revisions)
        #expect(actionAfterLoss(reports: ["b": "7", "c": "7"]) == .call(deletion, lost: "a"))
    }

    @Test func `a restarted agent lifts the fence only after it has withdrawn its report`() {
        var restarted = election(fenced: ["a"])
        #expect(restarted.urgentAction(lost: []) == Self.withdrawal)
        #expect(restarted.action(lost: [], keys: keys(), link: Link()) == nil)
        restarted.didPerform(Self.withdrawal)
        #expect(restarted.action(lost: [], keys: keys(), link: Link()) == .fence([]))
    }

    @Test func `a report is withdrawn even if it seemed to fail`() {
        var running = election(fenced: ["a"])
        running.didPerform(Self.withdrawal)
        running.willPerform(report(replacing: 0))
        #expect(running.urgentAction(lost: []) == Self.withdrawal)
    }

    @Test func `a former primary stays fenced until this member follows its successor`() {
        var running = election(fenced: ["a"])
        running.didPerform(Self.withdrawal)
        #expect(running.action(lost: [], keys: keys(leader: "c"), link: Link(primary: "a.invalid")) == nil)
        #expect(running.action(lost: [], keys: PatroniKeys([:]), link: Link()) == nil)
        #expect(running.action(lost: [], keys: keys(leader: "c"), link: Link(primary: "c.invalid")) == .fence([]))
    }
}
