import AgentAPI
import Engines
import Estate
import FoundationEssentials
import Logging
import Systems
import Timeouts

/// Follows Docker's event stream, and reconnects when Docker restarts.
struct EventWatcher: CancellableService {
    static let filters: Docker.Filters = [
        "type": ["container", "node", "service", "config"],
        // Let Docker filter out the exec events, which health checks produce constantly.
        "event": ["create", "start", "die", "kill", "stop", "oom", "health_status", "update", "remove", "destroy"],
    ]

    let docker: Docker.Client
    let tableController: RoutingTableController
    let outbox: HintSender.Outbox
    let journal: Journal
    let logger: Logger

    func work() async {
        var backoff = Backoff(first: .milliseconds(100))
        var deaths = CrashDetector()
        while !Task.isCancelled {
            do {
                let events = try await docker.events(filters: Self.filters)
                // Read the current state, because events may have been missed while disconnected.
                await tableController.markRulesStale()
                await tableController.noteActivity()
                backoff.reset()
                for try await event in events { await handle(event, &deaths) }
                logger.warning("Docker closed its event stream")
            } catch is CancellationError {
                return
            } catch {
                logger.debug("Docker's events cannot be read", metadata: ["problem": "\(error)"])
            }
            guard (try? await TaskClock.sleep(for: backoff.next())) != nil else { return }
        }
    }

    func handle(_ event: Docker.Event, _ deaths: inout CrashDetector) async {
        let action = event.action ?? ""
        if event.type == "config" {
            guard event.actor?.attributes?["name"]?.hasPrefix(StoredRules.configPrefix) == true else { return }
            await tableController.markRulesStale()
            // Workers get no events about configs.
            outbox.add([])
        }
        if event.type == "container", let id = event.actor?.id {
            if Self.announcesEnd(event) {
                await tableController.markStopping([id])
                outbox.add([id])
            } else if action == "start" {
                await tableController.markStarted(id)
                outbox.add([])
            } else if action == "health_status: healthy", let task = await healthyTask(in: id) {
                await tableController.markHealthy([task])
                outbox.add([], healthy: task)
            } else if action.hasPrefix("health_status") {
                outbox.add([])
            }
            if let change = deaths.take(event) {
                await journal.note(what: change.what, subject: change.subject, detail: change.detail)
            }
        }
        await tableController.noteActivity()
    }

    /// Returns the container's task, if it publishes ports. It gives up soon, because later events are waiting.
    private func healthyTask(in id: String) async -> HealthyTask? {
        let found = await answer(within: 0.5) { try? await docker.containers(filters: ["id": [id]]).first }
        guard let container = found ?? nil, let task = container.task, !container.hostPorts.isEmpty else { return nil }
        return HealthyTask(id: task, container: id, ports: container.hostPorts)
    }

    /// Signals that conventionally make a program reload its configuration or logs instead of exiting.
    private static let harmless: Set<String> = ["1", "10", "12", "HUP", "SIGHUP", "USR1", "SIGUSR1", "USR2", "SIGUSR2"]

    /// Whether the event means that the container is stopping. Docker reports the image's stop signal as a `kill` event
    /// before it waits for the exit.
    static func announcesEnd(_ event: Docker.Event) -> Bool {
        switch event.action {
        case "die", "stop", "oom", "destroy": true
        case "kill": !harmless.contains(event.actor?.attributes?["signal"] ?? "")
        case "health_status: unhealthy": true
        default: false
        }
    }
}

/// Distinguishes container crashes from exits that follow a signal.
struct CrashDetector {
    private var signalled: Set<String> = []
    private var outOfMemory: Set<String> = []

    mutating func take(_ event: Docker.Event) -> SwarmChanges.Change? {
        guard let id = event.actor?.id else { return nil }
        switch event.action {
        case "kill": signalled.insert(id)
        case "oom": outOfMemory.insert(id)
        case "destroy":
            signalled.remove(id)
            outOfMemory.remove(id)
        case "die": return death(of: id, event.actor?.attributes ?? [:])
        default: break
        }
        return nil
    }

    private mutating func death(of id: String, _ attributes: [String: String]) -> SwarmChanges.Change? {
        let wasSignalled = signalled.remove(id) != nil
        let wasOutOfMemory = outOfMemory.remove(id) != nil
        let code = attributes["exitCode"] ?? "?"
        guard wasOutOfMemory || (!wasSignalled && code != "0"), attributes[Labels.copyOf] == nil else { return nil }
        let subject = attributes["com.docker.swarm.service.name"] ?? attributes["name"] ?? String(id.prefix(12))
        let name = attributes["name"] ?? String(id.prefix(12))
        let detail = wasOutOfMemory ? "\(name) ran out of memory" : "\(name) exited with code \(code)"
        return SwarmChanges.Change(what: JournalEntry.What.died, subject: subject, detail: detail)
    }
}
