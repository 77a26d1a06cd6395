import Estate
import FoundationEssentials
import Planning
import Systems
import TestSupport
import Testing

@testable import Commands
@testable import Operations

struct SeveralCheckoutsTests {
    private let team: Team

    /// Ann has applied the stack `site`, and Bob has a copy of her directory.
    init() async throws {
        team = try Team()
        try await team.shell("git init -q ann; save ann")
        try await team.record("ann")
        try await team.shell("cp -r ann bob")
    }

    private func annAddsGit(committed: Bool = true) async throws {
        try team.write("ann", stacks: ["site", "git"])
        if committed { try await team.shell("save ann") }
        try await team.record("ann")
    }

    @Test func `a single checkout gets no warnings, even after it is moved or removes stacks`() async throws {
        try await annAddsGit()
        try await team.shell("rm -rf ann/.git; mv ann moved")
        try team.write("moved", stacks: [])
        let plan = try await team.plan("moved", Selection(), .remove)
        #expect(plan.notices == nil)
        #expect(plan.removalsOfOthers == nil)
    }

    @Test(arguments: [true, false])
    func `the plan of an outdated copy begins with who applied what`(committed: Bool) async throws {
        try await annAddsGit(committed: committed)
        let stored = team.root.text("a" + ApplyHistory.path)
        let plan = try await team.plan("bob", Selection(), .remove)
        let lines = PlanText.render(plan, full: false).split(separator: "\n")
        #expect(lines[0].contains("Another checkout has changed the estate last: root@desk ran `trivet apply` in"))
        #expect(lines[0].contains("(commit "))
        #expect(lines[0].contains("uncommitted") == !committed)
        #expect(lines[1].contains("This checkout lacks the stack git, which root@desk applied at"))
        #expect(plan.removalsOfOthers == ["stacks.git"])
        #expect(team.root.text("a" + ApplyHistory.path) == stored)
    }

    @Test func `services, settings and list items are protected like stacks`() async throws {
        try team.write("bob", stacks: ["site"], more: "network: { admin: [198.51.100.0/24] }")
        try await team.record("bob")
        try team.write(
            "ann",
            stacks: ["site"],
            services: ["web", "mail"],
            more: "network: { admin: [198.51.100.0/24, 192.0.2.0/24] }\nrebalance: off"
        )
        try await team.record("ann")
        #expect(
            try await team.removals("bob") == ["network.admin.192.0.2.0/24", "rebalance", "stacks.site.services.mail"]
        )
        #expect(try await team.removals("bob", Selection(stack: "site")) == ["stacks.site.services.mail"])
    }

    @Test func `applies that remove nothing are allowed, and do not make a checkout up to date`() async throws {
        try await annAddsGit()
        #expect(try await team.removals("bob", Selection(stack: "site")) == [])
        #expect(try await team.plan("bob", Selection(), .restart).removalsOfOthers == nil)
        try await team.record("bob", Selection(stack: "site"))
        try await team.record("bob", Selection(only: [EdgeSystem.name]), .restart)
        try await team.record("bob", Selection(), nil)
        #expect(try await team.removals("bob") == ["stacks.git"])
        #expect(try await team.plan("ann").notices?.first?.contains("since this one last applied it") == true)
    }

    @Test(arguments: [true, false])
    func `a checkout that has pulled a stack may remove it`(wasCommitted: Bool) async throws {
        try await annAddsGit(committed: wasCommitted)
        try await team.shell((wasCommitted ? "" : "save ann; ") + "git -C bob pull -q --ff-only ../ann")
        try team.write("bob", stacks: ["site"])
        #expect(try await team.removals("bob") == [])
    }

    @Test func `a fresh clone may remove what its history had, but not what is newer`() async throws {
        try await annAddsGit()
        try team.write("ann", stacks: ["site"])
        try await team.shell("save ann; git clone -q ann job")
        #expect(try await team.removals("job") == [])
        try await team.record("job")
        try await annAddsGit()
        try await team.shell("rm -rf job; git clone -q ann job")
        try await team.record("job")
        // An older pipeline runs late, under the same path. Its history has the first stack of that name.
        try await team.shell("rm -rf job; git clone -q ann job; git -C job checkout -q HEAD~")
        #expect(try await team.removals("job") == ["stacks.git"])
    }

    @Test func `a runner that keeps its directory cannot remove a newer stack from an older commit`() async throws {
        try await annAddsGit()
        try await team.shell("git -C ann checkout -q HEAD~")
        #expect(try await team.removals("ann") == ["stacks.git"])
    }

    @Test func `a stack whose removal has failed is still protected`() async throws {
        try await annAddsGit()
        try team.write("ann", stacks: ["site"])
        let checkouts = try team.checkoutGuard("ann")
        let standing = try await checkouts.standing(on: team)
        await checkouts.record(try await team.plan("ann"), of: "trivet apply", standing, on: team) { false }
        #expect(try await team.removals("bob") == ["stacks.git"])
    }

    @Test func `the words of a job's command are not recorded`() {
        let parts = EstatePart.all(in: "jobs: { ping: { command: [curl, token] } }", stacks: [])
        #expect(parts.map(\.key).sorted() == ["jobs", "jobs.ping", "jobs.ping.command"])
    }

    @Test func `a shallow clone is told to fetch its history`() async throws {
        try await annAddsGit()
        try team.write("ann", stacks: ["site"])
        try await team.shell("save ann; git clone -q --depth 1 file://$PWD/ann job")
        let standing = try await team.checkoutGuard("job").standing(on: team)
        #expect(standing.refusal.words == "the stack git")
        #expect(standing.refusal.next?.contains("--unshallow") == true)
    }

    @Test func `the plan says so if Git cannot read the repository`() async throws {
        #expect(try await team.plan("ann").notices == nil)
        try await team.shell("echo '[' > ann/.git/config")
        let notices: [String] = try await team.plan("ann").notices ?? []
        #expect(notices.count == 1 && notices[0].contains("Git cannot read the repository"))
    }

    @Test func `without Git, a checkout may remove a stack once it has applied it`() async throws {
        try await team.shell("rm -rf ann/.git bob/.git")
        try await annAddsGit(committed: false)
        #expect(try await team.removals("bob") == ["stacks.git"])
        try team.write("bob", stacks: ["site", "git"])
        try await team.record("bob", Selection(), nil)
        try team.write("bob", stacks: ["site"])
        let plan = try await team.plan("bob")
        #expect(plan.removalsOfOthers == nil)
        #expect(plan.notices == nil)
    }

    @Test func `a host that was down does not hide an addition, even if it is then applied alone`() async throws {
        team.setDown(["c"])
        try await annAddsGit()
        team.setDown(["a", "b"])
        for _ in 1...3 { try await team.record("bob", Selection(hosts: ["c"])) }
        team.setDown([])
        #expect(try await team.removals("bob") == ["stacks.git"])
    }

    @Test func `a host that was down does not bring back what was removed`() async throws {
        try await annAddsGit()
        team.setDown(["c"])
        try team.write("ann", stacks: ["site"])
        try await team.record("ann")
        team.setDown([])
        #expect(try await team.removals("bob") == [])
    }

    @Test func `a missing history causes no warning, but a damaged one is reported`() async throws {
        try await annAddsGit()
        try await team.shell("rm -r a b c")
        #expect(try await team.plan("bob").notices == nil)
        try team.root.write(["b" + ApplyHistory.path: "{"])
        #expect(try await team.plan("bob").notices?.first?.contains("applies.json on b") == true)
        #expect(try await team.plan("bob", Selection(), .remove).removalsOfOthers != nil)
    }

    @Test func `a long history keeps the applies that added the present parts`() async throws {
        try await annAddsGit()
        var history = try await team.checkoutGuard("ann").standing(on: team).history
        let first = history.applies.map(\.id)
        var record = try #require(history.applies.last)
        for number in 1...150 {
            record.id = "later \(number)"
            history = history.appending(record, adding: [], removing: [])
        }
        #expect(history.applies.count == ApplyHistory.length + 2)
        #expect(history.applies.prefix(2).map(\.id) == first)
    }

    private func bobApplies(as person: FakeOperator, allowsRemovals: Bool = false) async throws {
        team.estate.change { $0.services = ["git_web": .init(labels: [Labels.estate: "tern"])] }
        let bob = try team.checkoutGuard("bob", Selection(only: [StacksSystem.name]), as: person)
        var run = ApplyRun(context: bob.context, intent: bob.intent, sessions: team, timeout: 1)
        run.allowsRemovals = allowsRemovals
        try await run.perform(what: "trivet apply")
    }

    @Test(arguments: [true, false])
    func `removing a colleague's stack needs its own flag or its own answer`(assumeYes: Bool) async throws {
        try await annAddsGit()
        try team.write("bob", stacks: [])
        let failure = await #expect(throws: Failure.self) {
            try await bobApplies(as: FakeOperator(assumeYes: assumeYes, agrees: { assumeYes }))
        }
        #expect(failure?.kind == .declined)
        #expect(failure?.next?.contains("--allow-removals") == true)
        #expect(team.applied == [])
        try await bobApplies(as: FakeOperator(assumeYes: assumeYes), allowsRemovals: assumeYes)
        #expect(team.applied == ["stack git"])
        #expect(try await team.removals("bob") == [])
    }
}
