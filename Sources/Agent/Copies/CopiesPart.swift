import AgentAPI
import Engines
import Estate
import FoundationEssentials
import Hummingbird
import Logging
import Planning
import Platform
import ServiceLifecycle
import Systems
import Timeouts

/// The part of the agent that starts copies of stacks, and removes those that have lost their job or their host.
struct CopiesPart: AgentPart, StatusContributor, CancellableService {
    let system = SystemName("copies")
    let context: AgentContext
    let volumes: VolumeFiles
    let units = CopyUnits()

    var services: [any Service] { [self] }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(CopiesAPI.host) { _ in units.statuses() }
        router.serve(CopiesAPI.plan) { call in await Self.reply { try await plan(call.body(), for: .copy) } }
        router.serve(CopiesAPI.start) { call in
            await Self.reply {
                let copy: StackCopy = try await call.body()
                try await start(copy)
                return copy
            }
        }
        router.serve(CopiesAPI.remove) { call in
            await Self.reply {
                for name in try await call.body() { try await units.remove(name) }
                return nil
            }
        }
    }

    static func reply(_ body: () async throws -> StackCopy?) async -> CopyReply {
        do { return CopyReply(copy: try await body()) } catch {
            return CopyReply(failure: Planning.Failure.of(error, while: "the request"))
        }
    }

    func plan(_ request: CopyRequest, for purpose: StackCopy.Purpose) async throws -> StackCopy {
        async let status = context.agent.get(StatusAPI.estate)
        async let containers = context.agent.get(SwarmAPI.estateContainers)
        let planner = CopyPlanner(
            request,
            services: try await context.docker.services(),
            containers: try await containers.containers,
            hosts: try await status.hosts,
            hasCeph: try volumes.config().engine == .ceph
        )
        let now = Date(timeIntervalSince1970: Double(TaskClock.unixTime))
        var copy = try planner.copy(for: purpose, routes: await context.table.current() ?? RoutingTable(), now: now)
        copy.isSecure = context.settings.wayIn.map { $0.isPublic || $0.isSecure } ?? false
        copy.nonce = Digest.hex((0..<8).map { _ in UInt8.random(in: 0...255) })
        return copy
    }

    func start(_ copy: StackCopy) async throws {
        try await units.start(copy)
        let detail: String = ([copy.name] + Set(copy.images.values).sorted()).joined(separator: " with ")
        await context.journal.note(who: copy.who, what: "copy started", subject: copy.stack, detail: detail)
    }

    func contribute(to status: inout HostStatus) {
        let copies: [CopyStatus] = units.statuses().filter { $0.state != .ended }
        status.copies = copies.isEmpty ? nil : copies
    }

    func work() async {
        // A new leader does not know what the last one has left.
        var passesWithCopies = 1
        while (try? await SharedTimer.wait(.seconds(30))) != nil {
            await context.logger.attempt("removing the rest of a copy") { try await units.sweep() }
            await context.leader.runOnce("removing abandoned copies") {
                guard let swarm = await context.table.lastReading()?.snapshot else { return }
                if swarm.services.contains(where: { $0.spec.labels?[Labels.copyOf] != nil }) { passesWithCopies = 10 }
                guard passesWithCopies > 0 else { return }
                try await removeAbandoned()
                passesWithCopies -= 1
            } following: {
                passesWithCopies = 1
            }
        }
    }

    private func removeAbandoned() async throws {
        let docker = context.docker
        let ready = Set(try await docker.nodes().filter { $0.status?.state != .down }.map(\.name))
        let now: Int = TaskClock.unixTime
        for service in try await docker.services(filters: ["label": [Labels.copyOf]])
        where CopyServices.isAbandoned(labels: service.spec.labels ?? [:], now: now, readyHosts: ready) {
            try await docker.remove(service: service.id)
        }
        for (name, network) in try await docker.swarmNetworks() {
            let labels: [String: String] = network["Labels"].members.compactMapValues(\.text)
            // Docker refuses until the network's tasks are gone, and a later pass tries again.
            if CopyServices.isAbandoned(labels: labels, now: now, readyHosts: ready) {
                try? await docker.remove(network: name)
            }
        }
    }
}
