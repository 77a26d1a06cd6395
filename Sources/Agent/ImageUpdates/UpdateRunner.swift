internal import Engines
internal import Estate
internal import FoundationEssentials
internal import Hosts
internal import Systems

/// Takes updates that have begun to their ends, as ``UpdateRun`` decides. Its times are monotonic, and begin again with a new leader.
struct UpdateRunner: Sendable {
    /// What this leader has seen of one phase of a run.
    private struct Timing {
        var key: String
        var began = ContinuousClock.now
        var serving: ContinuousClock.Instant?
        var visited: ContinuousClock.Instant?
        var errors = 0
        /// A host was lost or a person was at work, so a failure may not be the image's.
        var isDisturbed = false
    }

    let context: AgentContext
    let store: UpdateStore
    let errors: RouteErrors
    private var timings: [String: Timing] = [:]

    init(context: AgentContext, store: UpdateStore, errors: RouteErrors) {
        self.context = context
        self.store = store
        self.errors = errors
    }

    /// - Returns: whether a run has ended.
    mutating func pass() async throws -> Bool {
        let memory = try await store.read()
        timings = timings.filter { memory.active[$0.key] != nil }
        var hasEnded = false
        for (unit, run) in memory.active {
            let key = "\(run.label) \(run.phase)"
            var timing = timings[unit].flatMap { $0.key == key ? $0 : nil } ?? Timing(key: key)
            defer { timings[unit] = timing }
            if !context.suspects.current.isEmpty || ApplyLock.holder != nil { timing.isDisturbed = true }
            // A newer push need not wait for the trial of the one before, unless that has data to go back to.
            let next = memory.offers[unit].flatMap {
                $0.from == run.offer.image && memory.refusal(of: $0.image, in: run.stack) == nil ? $0 : nil
            }
            try await step(unit, run, &timing, isOutdated: run.isOwn && next != nil)
            guard let now = await store.known, now.active[unit] == nil else { continue }
            hasEnded = true
            await store.note(nil, of: unit)
            let ended = now.runs[unit]
            await context.journal.note(
                what: ended == nil ? "update given up" : ended?.failure == nil ? "image updated" : "update undone",
                subject: unit,
                detail: ended?.outcome ?? "somebody changed the service meanwhile"
            )
        }
        return hasEnded
    }

    private func step(_ unit: String, _ run: UpdateRun, _ timing: inout Timing, isOutdated: Bool) async throws {
        let services = try await context.docker.services(filters: ["label": ["\(Labels.stack)=\(run.stack)"]]).filter {
            run.services.contains($0.spec.name)
        }
        let tasks = services.isEmpty ? [] : try await context.docker.tasks(filters: ["service": services.map(\.id)])
        var step = run.next(services: services, tasks: tasks)
        timing.serving = step == .serving ? timing.serving ?? .now : timing.serving
        if case .wait = step,
            .now - (timing.serving ?? timing.began) > .seconds(run.deadline(services) + Double(run.trial))
        {
            step = .failed("its tasks did not start in time", isSure: false)
        }
        // Until all tasks run, errors are those of the outage, or of the image that goes. A paused route answers 503.
        if step == .serving, tasks.contains(where: \.isServing), let since = timing.serving,
            timing.visited.map({ .now - $0 > .seconds(timing.errors > 0 ? 1 : 5) }) ?? true
        {
            await errors.visit(run.probed)
            timing.visited = .now
            timing.errors = await errors.count(run.routes, within: (.now - since) / .seconds(1) - 2)
            if run.isWorse(errors: timing.errors) {
                step = .failed("its routes answered with \(timing.errors) server errors", isSure: true)
            }
        }
        // Somebody may have asked for the way back meanwhile.
        func change(_ edit: @escaping @Sendable (inout UpdateMemory) -> Void) async throws {
            try await store.change { if $0.runs[unit] == run { edit(&$0) } }
        }
        switch step {
        case .overtaken: try await change { $0.runs[unit] = nil }
        case .wait(let words): await store.note(words, of: unit)
        case .write(let name):
            guard let service = services.first(where: { $0.spec.name == name }),
                run.phase == .goingBack || ApplyLock.holder == nil
            else { return }
            try await write(service, run)
            await store.note("\(name) \(run.phase == .updating ? "starts" : "goes back")", of: unit)
        case .failed(let why, _) where run.phase == .goingBack:
            try await change { $0.end(unit, stranded: why, now: Date()) }
        case .failed(let why, let isSure):
            let isSure = isSure && !timing.isDisturbed
            try await change { $0.fail(unit, because: why, isSure: isSure, known: tasks.map(\.id), at: Date()) }
        case .serving:
            // The image before may not run on data that the new one has changed.
            let length =
                run.phase == .updating
                ? run.trial : run.mark == nil || !tasks.contains(where: \.isServing) ? 0 : min(15, run.trial)
            let isCutShort =
                isOutdated && timing.errors == 0 && run.mark?.databases.isEmpty != false
                && services.allSatisfy(\.written.isEmpty)
            guard isCutShort || .now - (timing.serving ?? .now) >= .seconds(length) else {
                return await store.note(
                    "the \(run.phase == .updating ? "new image" : "image before") serves, and is watched for \(Age.text(length))",
                    of: unit
                )
            }
            let (count, isChecked) = (
                timing.errors, services.contains { $0.spec.taskTemplate?.containerSpec?.health != nil }
            )
            try await change { $0.end(unit, errors: count, isChecked: isChecked, now: Date()) }
        }
    }

    private func write(_ service: Docker.Service, _ run: UpdateRun) async throws {
        let node = service.isJob ? try await context.docker.node(using: service.mounts.compactMap(\.source)) : nil
        try await context.docker.change(service: service.id) { spec in
            spec["TaskTemplate"]["ContainerSpec"]["Image"] = .string(run.phase == .updating ? run.image : run.before)
            guard service.isJob else { return }
            spec["Labels"][Labels.run] = .string(run.label)
            spec["TaskTemplate"]["ContainerSpec"]["Labels"][Labels.run] = .string(run.label)
            if let node { spec["TaskTemplate"]["Placement"]["Constraints"] = [.string("node.id==\(node)")] }
        }
        // Else Swarm would roll back to the refused image when the one before fails too.
        if run.phase == .goingBack { try await context.docker.change(service: service.id) { _ in } }
        _ = try await store.units()
        await context.table.stir()
    }
}
