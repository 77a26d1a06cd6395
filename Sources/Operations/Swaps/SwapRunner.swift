import DataStores
import EngineTypes
import Estate
import Planning
import Systems
import Workspace

/// Performs the actions that a ``SwapMachine`` chooses for a plan, and tells the operator how the swap has ended.
struct SwapRunner: Workflow {
    let context: OperationContext
    private var plan: SwapPlan
    private var machine: SwapMachine
    private var messages: [String] = []
    private var errors: [any Error] = []

    init(_ plan: SwapPlan, in context: OperationContext) {
        self.context = context
        self.plan = plan
        machine = SwapMachine(preparesUnderLock: plan.steps.map { $0.preparesUnderLock })
    }

    /// The lock gets new connections, because the prompt and the preparations may have taken hours.
    func run() async throws {
        let hosts = try workspace.estate().hosts
        try await advanced(on: hosts, until: .lock).advanced(on: hosts, until: nil).conclude(on: hosts)
    }

    private func advanced(on hosts: [Host], until end: SwapMachine.Action?) async throws -> SwapRunner {
        guard machine.next != nil else { return self }
        return try await connections.withAll(hosts) { sessions in
            var runner = self
            // Ctrl-C is caught from the first time that this is asked, so it still ends the prompt at once.
            let store = try storeAccess(through: sessions.reconnecting) { dialogue.catchInterrupts().stopping }
            let access = SwapAccess(context: context, sessions: sessions, store: store)
            while let action = runner.machine.next, action != end { await runner.attempt(action, via: access) }
            return runner
        }
    }

    private mutating func attempt(_ action: SwapMachine.Action, via access: SwapAccess) async {
        if action != .confirm, machine.canBeAbandoned, access.isStopping {
            let what = machine.isIntact ? "interrupted: \(plan.refusal)" : "interrupted"
            errors.append(Failure(.interrupted, what, next: "run the same command again"))
            return machine.abandon()
        }
        do {
            let event = try await perform(action, via: access)
            machine.handle(event)
        } catch {
            errors.append(error)
            machine.handle(.failed)
        }
    }

    private mutating func perform(_ action: SwapMachine.Action, via access: SwapAccess) async throws
        -> SwapMachine.Event
    {
        switch action {
        case .confirm: try await confirm(via: access)
        case .prepare(let step): try await plan.steps[step].prepare(via: access)
        case .lock: try await lock(access.sessions, for: plan.command)
        case .check(let step): try await plan.steps[step].check(via: access)
        case .inspect: return try await inspect(via: access)
        case .hold: try await hold?.stop(via: access.store)
        case .exchange(let step): return await exchange(step, via: access)
        case .discard(let step): await plan.steps[step].discard(via: access)
        case .release: try await release(via: access)
        case .finish(let step): await plan.steps[step].finish(via: access)
        }
        return .done
    }
}

/// The single actions.
extension SwapRunner {
    private var hold: ServiceHold? { plan.hold ?? plan.steps.compactMap { $0.hold }.first }

    private func confirm(via access: SwapAccess) async throws {
        for step in plan.steps {
            for line in try await step.describe(via: access) { say(line) }
        }
        for line in plan.notes { say(line) }
        if let question = plan.question { try dialogue.agree(question, otherwise: plan.refusal) }
    }

    private func inspect(via access: SwapAccess) async throws -> SwapMachine.Event {
        guard let hold else { return .done }
        let services = try await access.store.services()
        guard try hold.isCurrent(among: services) else { throw SwapPlan.outdated(plan.subject, refusal: plan.refusal) }
        return hold.earlier == nil ? .done : .foundEarlierAttempt
    }

    private mutating func exchange(_ step: Int, via access: SwapAccess) async -> SwapMachine.Event {
        let result: SwapResult
        do { result = try await plan.steps[step].exchange(via: access) } catch { result = .unknown(after: error) }
        switch result {
        case .changed(let message):
            if let message { messages.append(message) }
            return .changed
        case .unchanged(let error):
            guard let error else { return .done }
            errors.append(error)
            return .failed
        case .unknown(let error):
            errors.append(error)
            return .unknown
        }
    }

    private func release(via access: SwapAccess) async throws {
        guard let hold else { return }
        if machine.isAbandoned { say("the data of \(plan.subject) is unchanged") }
        try await hold.release(via: access.store)
    }

    /// Reports the outcome if the new data is in place, and throws if anything has failed.
    private func conclude(on hosts: [Host]) async throws {
        let outcome = plan.outcome ?? messages.joined(separator: "\n")
        if !machine.isAbandoned, !outcome.isEmpty {
            let note = JournalNote(
                who: dialogue.operatorName,
                what: plan.event ?? plan.command,
                subject: plan.subject,
                detail: outcome
            )
            await record(note, among: hosts)
            say(outcome)
        }
        var all = errors
        if machine.isAbandoned, !machine.isIntact, let hold { all.append(hold.unfinished(wayBack: plan.wayBack)) }
        guard let first = all.first else { return }
        // A single error keeps its type, which decides the exit code.
        guard all.count > 1 else { throw first }
        let failures: [[Failure]] = all.map { ($0 as? Failures)?.all ?? [Failure.of($0, while: "`\(plan.command)`")] }
        throw Failures(all: failures.flatMap { $0 })
    }
}
