import Operations
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// The way of every change: look, show, ask, lock, perform, follow, note. A question that nobody answers locks no host.
struct ApplyRun: Sendable {
    enum Confirmation: Sendable {
        case yes
        /// The name of a host of which something is lost for good.
        case name(String)
    }

    var intent: Design
    var sessions: Sessions
    var yes: Bool
    /// Seconds.
    var timeout: Int
    var confirmation = Confirmation.yes
    /// Throws when the plan is not what was meant.
    var review: @Sendable (Plan) throws -> Void = { _ in }

    func perform(what: String) async throws {
        if yes { try await lock(what) }
        var survey = try await look()
        Terminal.say(PlanText.render(survey.plan, full: false))
        guard survey.plan.obstacles.isEmpty else { throw Failures(all: survey.plan.obstacles + survey.plan.unseen) }
        guard !survey.plan.isEmpty else {
            guard survey.plan.unseen.isEmpty else { throw Failures(all: survey.plan.unseen) }
            return
        }
        for failure in survey.plan.unseen { Terminal.say("left out: \(failure)\n") }
        if !yes {
            try ask()
            try await lock(what)
            let agreed = survey.plan
            survey = try await look()
            try Self.compare(survey.plan, with: agreed)
        }
        let failures = await execute(survey)
        await note(survey, what: what, failures: failures)
        guard failures.isEmpty, survey.plan.unseen.isEmpty else { throw Failures(all: failures + survey.plan.unseen) }
        Terminal.say("Done.")
    }

    private func look() async throws -> Survey {
        var intent = intent
        for index in intent.stacks.indices { intent.stacks[index].timeout = timeout }
        let survey = try await Survey.make(intent, hosts: sessions, patience: .seconds(60))
        try review(survey.plan)
        return survey
    }

    /// Others may have changed the hosts while the question stood there.
    static func compare(_ plan: Plan, with agreed: Plan) throws {
        guard PlanText.render(plan, full: true) != PlanText.render(agreed, full: true) || !plan.obstacles.isEmpty
        else { return }
        throw Failure(
            .refused,
            "the hosts are not as they were when you were asked, so nothing was changed",
            next: "run the same command again: it shows what is left to do"
        )
    }

    /// In the order of the estate, so that of two changes one gets all hosts.
    private func lock(_ what: String) async throws {
        let holder = LockHolder(who: Operator.name, what: what)
        for session in sessions.open { try await session.lock(holder) }
    }

    private func ask() throws {
        guard !yes else { return }
        guard Terminal.isInteractive else {
            throw Failure(.declined, "nothing was changed: without a terminal nobody can be asked", next: "add --yes")
        }
        let isAgreed =
            switch confirmation {
            case .yes: Terminal.confirm("Apply this plan?")
            case .name(let name): Terminal.ask("Type the host's name, \(name), to apply this plan:") == name
            }
        guard isAgreed else { throw Failure(.declined, "nothing was changed") }
    }

    private func execute(_ survey: Survey) async -> [Failure] {
        let view = ProgressView(hosts: intent.estate.hosts.map(\.name))
        let interrupts = Interrupts()
        return await withTaskGroup(of: Void.self) { group in
            group.addTask { await view.tick() }
            let follower = await DeploymentFollower.begin(survey.plan, of: LastingSessions(sessions))
            var failures = await Execution(survey, hosts: sessions, stopping: { interrupts.stopping }) { progress in
                await view.show(progress)
            }.run()
            if failures.isEmpty, !interrupts.stopping {
                interrupts.watch()
                failures = await follower.follow(
                    intent.estate.stacks,
                    timeout: .seconds(timeout),
                    stopping: { interrupts.stopping }
                ) { line in
                    await view.show(.note(host: nil, line))
                }
            }
            group.cancelAll()
            await view.finish()
            return failures
        }
    }

    /// Into the journal of each host what changed there, and of one host what changed for the whole estate.
    /// A host whose agent does not run yet has no journal to write to.
    private func note(_ survey: Survey, what: String, failures: [Failure]) async {
        let speaker = sessions.open.first?.host.name
        let estate = intent.estate.name
        _ = await sessions.each { name in
            var part = survey.plan
            part.steps.removeAll { $0.host != name && !($0.host == nil && name == speaker) }
            guard !part.isEmpty else { return }
            let failed = failures.filter { $0.host == name || ($0.host == nil && name == speaker) }.count
            let detail = PlanText.summary(part) + (failed == 0 ? "" : " \(failed) failed.")
            let note = JournalNote(who: Operator.name, what: what, subject: estate, detail: detail)
            let data = try StatusCoding.encoder().encode(note)
            _ = try await sessions.agent(
                AgentRequest("POST", "/v1/events", body: String(decoding: data, as: UTF8.self)),
                on: name,
                within: 5
            )
        }
    }
}
