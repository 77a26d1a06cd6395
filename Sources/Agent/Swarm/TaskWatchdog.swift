import AgentAPI
import Engines
import Estate
import FoundationEssentials
import Logging
import Platform
import Systems
import Timeouts

/// Restarts tasks that Swarm leaves pending, holds back needlessly, or does not replace after Docker stopped.
/// ``StuckTasks``, ``HeldTasks`` and ``CompletedTask`` detect these cases.
struct TaskWatchdog: CancellableService {
    let docker: Docker.Client
    let peers: Peers
    let tableController: RoutingTableController
    let suspects: Suspects
    let journal: Journal
    /// This host's private address.
    let address: String
    let leader: LeaderTask

    func work() async {
        var stuck = StuckTasks()
        var held = HeldTasks()
        var settled: Set<String> = []
        let start = TaskClock.now
        await leader.run("restarting stuck tasks") {
            try await SharedTimer.wait(for: tableController.readingAvailable, .seconds(5))
        } leading: {
            guard let reading = await tableController.lastReading() else { return }
            let unavailable = reading.snapshot.nodes.count { !$0.isReady || $0.spec?.availability != .active }
            let now = TaskClock.now - start
            for id in stuck.next(reading.waiting, unavailableNodes: unavailable, isLeader: true, now: now) {
                if let service = reading.view.services.first(where: { $0.id == id }) { await free(service) }
            }
            await settle(reading, &settled)
            for task in held.next(reading.held, isLeader: true, now: TaskClock.now - start) {
                await release(task, reading)
            }
        } following: {
            guard await tableController.lastReading() != nil else { return }
            _ = stuck.next([], isLeader: false, now: TaskClock.now - start)
            _ = held.next([], isLeader: false, now: TaskClock.now - start)
        }
    }

    /// Marks each completed task as finished, or restarts it if it only stopped with Docker.
    ///
    /// - Parameter settled: the IDs of tasks that were already handled, but may still appear in the reading.
    private func settle(_ reading: SwarmReader.Reading, _ settled: inout Set<String>) async {
        settled.formIntersection(reading.endings.map(\.task.id))
        for ending in reading.endings where !settled.contains(ending.task.id) {
            let id = ending.service.id
            let name = ending.service.spec.name
            let host = reading.nodes.first { $0.id == ending.task.node }?.address
            switch ending.verdict(docker: await dockerStart(at: host), now: TaskClock.date) {
            case .unknown: continue
            case .finished:
                guard
                    await Logger.agent.attempt(
                        "marking \(name) as ended",
                        { try await docker.setLabel(Labels.ended, to: ending.task.id, service: id) }
                    ) != nil
                else {
                    continue
                }
                await journal.note(
                    what: "ended",
                    subject: name,
                    detail: "its task ended with exit code 0; `restart: always` would restart it"
                )
            case .stopped:
                guard
                    await Logger.agent.attempt("restarting \(name)", { try await docker.startAgain(service: id) })
                        != nil
                else { continue }
                await journal.note(
                    what: "restarted",
                    subject: name,
                    detail: "it exited when Docker stopped on its host"
                )
            }
            settled.insert(ending.task.id)
        }
    }

    private func dockerStart(at host: String?) async -> Date? {
        guard host != address else { return DockerProcess.running?.noted }
        let peer = peers.all.filter { $0.address == host && !suspects.current.contains($0.address) }
        return await Peers(all: peer, http: peers.http, deadline: .milliseconds(500)).first(SwarmAPI.dockerStart) ?? nil
    }

    private func free(_ service: SwarmView.Service) async {
        let why = "Swarm's scheduler left one of its tasks pending without a host"
        await restart(service, because: why) { try await docker.forceUpdate(service: service.id) }
    }

    /// Restarts a service whose task Swarm holds back needlessly. It does nothing during an update, because that would
    /// overwrite the spec for a rollback.
    private func release(_ task: HeldTasks.Task, _ reading: SwarmReader.Reading) async {
        guard let service = reading.view.services.first(where: { $0.id == task.service }),
            let state = reading.services.first(where: { $0.id == task.service }), state.update != .updating,
            let all = try? await docker.tasks(filters: ["service": [task.service]]),
            HeldTasks.isForgotten(task.id, among: all.map(\.sibling))
        else { return }
        await restart(service, because: "its new task was waiting for an old task that never ran") {
            if state.update?.isRollback == true {
                try await docker.forceRollBack(service: task.service, changing: Labels.rolledBack)
            } else {
                try await docker.forceUpdate(service: task.service)
            }
        }
    }

    private func restart(_ service: SwarmView.Service, because why: String, _ body: () async throws -> Void) async {
        do {
            try await body()
            await journal.note(what: "restarted", subject: service.name, detail: why)
        } catch {
            await journal.note(what: "could not be restarted", subject: service.name, detail: "\(error)")
        }
        await tableController.noteActivity()
    }
}
