import AgentAPI
import Estate
import FoundationEssentials
import Hosts
import Hummingbird
import Planning
import ServiceLifecycle
import Systems
import Timeouts

/// The part of the agent that rehearses the updates that wait for approval, each on a copy of its stack. The Swarm
/// leader chooses one at a time, and stores the result with the offer.
struct UpdateTrialsPart: AgentPart, CancellableService {
    /// The seconds after which a host that does not know its trial, or does not respond, has lost it.
    private static let patience = (unknown: 120.0, silent: 3600.0)

    let system = SystemName("update-trials")
    let peerPostPaths: Set<String> = [CopiesAPI.trial.path]
    let starter: UpdateStarter
    let copies: CopiesPart

    private var context: AgentContext { starter.context }
    var services: [any Service] { [self] }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(CopiesAPI.trial) { call in await CopiesPart.reply { try await start(call.body().first ?? "") } }
    }

    func work() async {
        await context.leader.run("rehearsing an update") {
            try await SharedTimer.wait(.seconds(20))
        } leading: {
            guard let memory = await starter.store.known, !memory.offers.isEmpty else { return }
            let now = TaskClock.date
            let choice = UpdateChoice(memory: memory, now: now, zone: LocalZone.offset(at: now))
            if let (unit, trial) = choice.runningTrial { return try await follow(trial, of: unit) }
            // Only the offers' own records say whether a pass has work, and that needs no request to the Swarm.
            guard memory.offers.values.contains(where: { $0.trial == nil }) else { return }
            let units = await starter.store.knownUnits
            guard !choice.untried(among: units).isEmpty, await starter.isFree else { return }
            if let next = try await starter.choice().nextTrial(among: starter.store.units()) { try await begin(next) }
        }
    }

    private static func request(for candidate: UpdateCandidate) -> CopyRequest {
        var request = CopyRequest(stack: candidate.unit.settings.stack, who: "trivet")
        request.images = ["\(candidate.unit.name)=\(candidate.offer.image)"]
        request.databases = candidate.unit.settings.copiedDatabases
        return request
    }

    private func begin(_ candidate: UpdateCandidate) async throws {
        let (name, image) = (candidate.unit.name, candidate.offer.image)
        let planned = await Result.of { try await copies.plan(Self.request(for: candidate), for: .trial) }
        let host: String = (try? planned.get().host) ?? context.settings.host
        let trial = UpdateTrial(host: host, began: Date(timeIntervalSince1970: Double(TaskClock.unixTime)))
        try await starter.store.change { if $0.offers[name]?.image == image { $0.offers[name]?.trial = trial } }
        do {
            _ = try planned.get()
            guard let peer = context.peers.all.first(where: { $0.name == host }) else {
                return _ = try await start(name)
            }
            let reply = try await context.peers.ask(peer, CopiesAPI.trial, [name], within: .seconds(60)).get()
            if let failure = reply.failure { throw failure }
        } catch {
            let failure = Planning.Failure.of(error, while: "the rehearsal")
            let cause: String = [failure.what, failure.words].compactMap(\.self).joined(separator: ": ")
            try await end(name, result: "it could not be rehearsed: \(cause)")
        }
    }

    /// Starts the trial that the Swarm's record assigns to this host.
    private func start(_ name: String) async throws -> StackCopy {
        let memory = try await starter.store.read()
        guard let unit = try await starter.store.units().first(where: { $0.name == name }),
            let offer = memory.offer(for: unit),
            offer.trial?.host == context.settings.host, offer.trial?.result == nil
        else { throw Planning.Failure(.refused, "no update of \(name) waits for its rehearsal on this host") }
        var request = Self.request(for: UpdateCandidate(unit: unit, offer: offer))
        request.hosts = [context.settings.host]
        let copy = try await copies.plan(request, for: .trial)
        try await copies.start(copy)
        return copy
    }

    private func follow(_ trial: UpdateTrial, of name: String) async throws {
        let stack: String? = await starter.store.knownUnits.first { $0.name == name }?.settings.stack
        var statuses: [CopyStatus]? = copies.units.statuses()
        if let peer = context.peers.all.first(where: { $0.name == trial.host }) {
            statuses = try? await context.peers.ask(peer, CopiesAPI.host, NoContent()).get()
        }
        // The hosts' clocks differ a little, and an earlier trial of the stack is at least one pass older.
        let status = statuses?.first { $0.purpose == .trial && $0.stack == stack && $0.began > trial.began - 10 }
        if let status, status.state == .ended { return try await end(name, result: status.trialResult) }
        let patience: Double = statuses == nil ? Self.patience.silent : Self.patience.unknown
        guard status == nil, TaskClock.date > trial.began + patience else { return }
        try await end(name, result: "it could not be rehearsed: \(trial.host) has lost the copy")
    }

    private func end(_ name: String, result: String) async throws {
        let choice = try await starter.choice()
        let candidate = choice.candidates(among: try await starter.store.units()).first { $0.unit.name == name }
        let caution: String? = candidate.flatMap { choice.caution($0.unit, $0.offer) }
        try await starter.store.change { $0.endTrial(of: name, result: result, caution: caution, now: TaskClock.date) }
        await context.journal.note(what: "update rehearsed", subject: name, detail: result)
    }
}
