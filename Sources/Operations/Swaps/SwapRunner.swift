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

    init(_ plan: SwapPlan, in context: OperationContext) {
        self.context = context
        self.plan = plan
        machine = SwapMachine(preparesUnderLock: plan.steps.map { $0.preparesUnderLock })
    }

    /// The lock gets new connections, because the prompt and the preparations may have taken hours.
    func run() async throws {
        let hosts = try workspace.estate().hosts
        try await dialogue.whileBusy {
            try await advanced(on: hosts, until: .lock).advanced(on: hosts, until: nil).conclude(on: hosts)
        }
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
            return machine.abandon(after: Failure(.interrupted, what, next: "run the same command again"))
        }
        let result: SwapResult
        do { result = try await perform(action, via: access) } catch {
            // Only an exchange touches the data that the services use.
            if case .exchange = action { result = .unknown(after: error) } else { result = .unchanged(after: error) }
        }
        machine.handle(result)
    }

    private mutating func perform(_ action: SwapMachine.Action, via access: SwapAccess) async throws -> SwapResult {
        switch action {
        case .confirm: try await confirm(via: access)
        case .prepare(let step): try await plan.steps[step].prepare(via: access)
        case .lock: try await takeLock(via: access)
        case .check(let step): try await plan.steps[step].check(via: access)
        case .inspect: return try await inspect(via: access)
        case .hold: try await hold?.stop(via: access.store)
        case .exchange(let step): return try await plan.steps[step].exchange(via: access)
        case .discard(let step): await plan.steps[step].discard(via: access)
        case .release: try await release(via: access)
        case .finish(let step): await plan.steps[step].finish(via: access)
        }
        return .unchanged(after: nil)
    }

    private var hold: ServiceHold? { plan.hold ?? plan.steps.compactMap { $0.hold }.first }

    private func confirm(via access: SwapAccess) async throws {
        for step in plan.steps {
            for line in try await step.describe(via: access) { say(line) }
        }
        for line in plan.notes { say(line) }
        if let question = plan.question { try dialogue.agree(question, otherwise: plan.refusal) }
    }

    private func takeLock(via access: SwapAccess) async throws {
        var isFirst = true
        while true {
            do {
                return try await lock(access.sessions, for: plan.command)
            } catch let failure as Failure where failure.kind == .locked && plan.awaitsLock && !access.isStopping {
                if isFirst { say("waiting for the estate's lock: \(failure.what)") }
                isFirst = false
                try await time.sleep(.seconds(1))
            }
        }
    }

    private func inspect(via access: SwapAccess) async throws -> SwapResult {
        guard let hold else { return .unchanged(after: nil) }
        let services = try await access.store.services()
        guard try hold.isCurrent(among: services) else { throw SwapPlan.outdated(plan.subject, refusal: plan.refusal) }
        return hold.earlier == nil ? .unchanged(after: nil) : .changed(nil)
    }

    private func release(via access: SwapAccess) async throws {
        guard let hold else { return }
        if machine.isAbandoned { say("the data of \(plan.subject) is unchanged") }
        try await hold.release(via: access.store)
    }

    /// Reports the outcome if the new data is in place, and throws if anything has failed.
    private func conclude(on hosts: [Host]) async throws {
        let outcome = plan.outcome ?? machine.messages.joined(separator: "\n")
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
        var all = machine.errors
        if machine.isAbandoned, !machine.isIntact, let hold { all.append(hold.unfinished(wayBack: plan.wayBack)) }
        guard let first = all.first else { return }
        // A single error keeps its type, which decides the exit code.
        guard all.count > 1 else { throw first }
        let failures: [[Failure]] = all.map { ($0 as? Failures)?.all ?? [Failure.of($0, while: "`\(plan.command)`")] }
        throw Failures(all: failures.flatMap { $0 })
    }
}
