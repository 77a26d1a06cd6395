import AgentAPI
import EngineTypes
import Estate
import Hosts
import Planning
import Systems
import Trust
import Workspace

/// Runs a program in a temporary container that has the settings of a service.
package struct OneOffContainer: Workflow {
    private static let interruptedStatus: Int32 = 130

    package let context: OperationContext
    private let program: ContainerProgram
    private let isInteractive: Bool
    private let id = String(UInt64.random(in: 0 ... .max), radix: 36)

    /// - Parameter program: the program to run. Its container is filled in once that has started.
    package init(_ context: OperationContext, program: ContainerProgram, isInteractive: Bool) {
        self.context = context
        self.program = program
        self.isInteractive = isInteractive
    }

    /// The hosts, and those among them whose agents can change the Swarm.
    private struct Managers: Sendable {
        let hosts: any HostAccess
        let names: [String]

        /// Tries each manager until one succeeds, so that a single stopped agent does not end a long run.
        @discardableResult
        func ask<Value: Decodable & Sendable>(_ route: AgentRoute<NoContent, Value>) async throws -> Value {
            for name in names.dropLast() {
                if let value = try? await hosts.ask(route, of: [name]) { return value }
            }
            return try await hosts.ask(route, of: Array(names.suffix(1)))
        }
    }

    /// Starts the container, runs the program and removes the container.
    ///
    /// - Returns: the program's exit status.
    package func run(like name: String) async throws -> Int32 {
        try await connections.withAll(try workspace.draft().hosts) { sessions in
            let hosts = sessions.reconnecting
            let (manager, swarm) = try await Self.findManager(among: hosts)
            let others = swarm.nodes.filter { $0.manager != nil && $0.name != manager }.map(\.name)
            let managers = Managers(hosts: hosts, names: [manager] + others.filter { hosts.reachable.contains($0) })
            let service: Docker.Service = try Self.model(named: name, among: swarm.services)
            let request = try await makeRequest(like: service, in: swarm)
            let interrupts = dialogue.catchInterrupts(isWatching: true)
            try await hosts.ask(JobsAPI.startOneOff, request, of: managers.names, within: 30)
            do {
                guard let place = try await awaitStart(of: name, managers, interrupts) else {
                    await remove(managers)
                    return Self.interruptedStatus
                }
                let status: Int32 = try await runProgram(of: name, in: place, managers, interrupts)
                await stop(place, ending: Self.ending(of: service, after: status), managers)
                return status
            } catch {
                await remove(managers)
                throw error
            }
        }
    }

    /// Returns a manager with a quorum, and its view of the Swarm. The first host is usually one, so that the others
    /// need not be examined.
    private static func findManager(among hosts: any HostAccess) async throws -> (String, SwarmSnapshot) {
        if let first = hosts.reachable.first {
            let manager = SwarmManager(first, of: hosts)
            if let swarm = try? await manager.snapshot() { return (manager.host, swarm) }
        }
        guard let name = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts)) else {
            throw Failure(.unreachable, "no Swarm manager with a quorum can be reached", next: "trivet status")
        }
        let swarm: SwarmSnapshot = try await SwarmManager(name, of: hosts).snapshot()
        return (name, swarm)
    }

    /// Decides whether the command waits for the container's end. It does so to free the volumes, and if the program
    /// may have outlived Ctrl-C or a lost SSH connection.
    static func ending(of service: Docker.Service, after status: Int32) -> OneOffRun.Ending {
        let hasVolumes: Bool = service.mounts.contains { $0.kind == "volume" }
        return hasVolumes || status > 128 ? .awaited : .unawaited
    }

    /// Finds the service to copy. Throws if its data is being replaced.
    static func model(named name: String, among services: [Docker.Service]) throws -> Docker.Service {
        guard let service = services.first(where: { $0.spec.name == name }) else {
            let known = services.map(\.spec.name).sorted()
            throw Failure.unknown("there is no service", [name], among: known, listing: "trivet apply")
        }
        if let swap = PendingSwap.all(among: services).first(where: { $0.affects(service) }) {
            throw Failure(.refused, "\(name) cannot run until \(swap.title) has finished", next: swap.command)
        }
        return service
    }

    private func makeRequest(like service: Docker.Service, in swarm: SwarmSnapshot) async throws -> OneOffRun {
        var request = OneOffRun(id: id, service: service.spec.name)
        request.node = swarm.node(forOneOffOf: service)
        request.user = program.user
        let server = ImageReference(service.image).server
        let registry = try workspace.draft().registries.first { ImageReference.canonicalServer($0.server) == server }
        // Without the key to the secrets, the container can still start on a host that has the image.
        if let registry, let password = (try? await workspace.store.load())?[registry.password.name] {
            request.login = Docker.Login(server: registry.server, user: registry.user, password: password.reveal())
        }
        return request
    }

    private func runProgram(
        of name: String,
        in place: Place,
        _ managers: Managers,
        _ interrupts: any Interruption
    ) async throws -> Int32 {
        var placed = program
        placed.container = place.container
        if placed.words.isEmpty {
            placed.words = [OneOffRun.shell, "-c", #"exec "$(command -v bash || command -v sh || echo "$0")""#]
        }
        let host = try workspace.draft().chosen(place.host)
        let command = await workspace.connector.sharedCommand(
            for: host,
            script: "exec \(placed.command(isInteractive: isInteractive))",
            terminal: isInteractive
        )
        // The event leaves out the program's arguments, which may contain a password.
        let detail = "started \(program.words.first ?? "a shell") on \(place.host)"
        let note = JournalNote(who: dialogue.operatorName, what: "trivet run", subject: name, detail: detail)
        _ = try? await managers.hosts.ask(JournalAPI.record, note, within: 5)
        return try await withThrowingTaskGroup(of: Int32.self) { group in
            group.addTask { try await Shell.attach(command) }
            group.addTask { try await renewUntilInterrupted(managers, interrupts) }
            defer { group.cancelAll() }
            guard let status = try await group.next(), !interrupts.stopping else { return Self.interruptedStatus }
            return status
        }
    }

    private struct Place: Sendable {
        let host: String
        let container: String
    }

    /// Waits until the container runs, however long its image takes to download. Returns nil after Ctrl-C.
    private func awaitStart(of name: String, _ managers: Managers, _ interrupts: any Interruption) async throws
        -> Place?
    {
        try await dialogue.withProgressLine("waiting for a host") { (ticker: ProgressTicker) -> Place? in
            try await pollStart(of: name, managers, interrupts) { (news: String) in
                ticker.pause()
                say(news)
                ticker.set("waiting for the container")
            }
        }
    }

    private func pollStart(
        of name: String,
        _ managers: Managers,
        _ interrupts: any Interruption,
        tell: @escaping @Sendable (String) -> Void
    ) async throws -> Place? {
        var obstacle = ""
        let pace: Stopwatch = time.startingFast()
        return try await pace.poll(within: .seconds(30), every: .milliseconds(300), telling: { tell($0) }) {
            () -> PollResult<Place?> in
            guard !interrupts.stopping else { return .done(nil) }
            switch try await renew(managers) {
            case .running(let host, let container): return .done(Place(host: host, container: container))
            case .starting(let host): return .waiting("starting a container of \(name) on \(host)", isMoving: true)
            case .unscheduled(let reason):
                obstacle = reason
                return .waiting(nil)
            case .ended(let reason):
                throw Failure(
                    .failed,
                    "the container of \(name) did not start",
                    words: reason,
                    next:
                        "check that the image has the user, and that `trivet status` and `trivet plan` show no problem"
                )
            }
        } late: { _ in
            throw Failure(.timeout, "no host can run a container of \(name)", words: obstacle, next: "trivet status")
        }
    }

    private func renewUntilInterrupted(_ managers: Managers, _ interrupts: any Interruption) async throws -> Int32 {
        var renewed = time.now()
        while !interrupts.stopping {
            try await time.sleep(.milliseconds(200))
            guard time.now() - renewed > .seconds(10) else { continue }
            // The lease outlasts several failed renewals, for example during an election.
            _ = try? await renew(managers)
            renewed = time.now()
        }
        return Self.interruptedStatus
    }

    private func renew(_ managers: Managers) async throws -> OneOffRun.State {
        try await managers.ask(JobsAPI.renewOneOff.filling(id))
    }

    /// Sends SIGTERM to the container and removes it. Swarm would send that signal too, but two seconds later.
    private func stop(_ place: Place, ending: OneOffRun.Ending, _ managers: Managers) async {
        let signal = Command("docker", ["kill", "--signal=TERM", place.container], timeout: 5)
        let result: CommandResult? = try? await managers.hosts.run(signal, on: place.host)
        await remove(managers, ending: result?.succeeded == true ? ending : nil)
    }

    private func remove(_ managers: Managers, ending: OneOffRun.Ending? = nil) async {
        let route = JobsAPI.removeOneOff.filling(id).query(OneOffRun.Ending.parameter, ending?.rawValue)
        do {
            let _: NoContent = try await dialogue.withProgressLine("stopping the container") { _ in
                try await managers.ask(route)
            }
        } catch {
            say("note: the container could not be removed now; the hosts remove it in about two minutes")
        }
    }
}
