import AgentAPI
import Engines
import Escaping
import Estate
import Hosts
import Hummingbird
import Planning
import Platform
import Systems

/// Reads the reports for one page of the console. It works only on request, and keeps nothing in memory.
struct ConsoleDetailsReader: Sendable {
    let context: AgentContext

    func addRoute(to router: Router<BasicRequestContext>) {
        router.serve(ConsoleAPI.details) { call in
            let names: [String] = (call.query("reports") ?? "").splitBytes(at: ",")
            let reports = names.compactMap { ConsoleDetails.Report(rawValue: $0) }
            let selection = ConsoleDetails.Selection(reports, service: call.query("service"))
            return await read(selection, isLocal: call.query("local") == "true")
        }
    }

    private func read(_ selection: ConsoleDetails.Selection, isLocal: Bool) async -> ConsoleDetails {
        let wanted = selection.reports
        let name = selection.service ?? ""
        // The name is validated because it becomes part of a Docker API URL.
        async let service: ServiceDetails? = report(if: ConsoleUsers.isPlain(name)) {
            await readService(name, isLocal: isLocal)
        }
        async let jobs: [JobStatus]? = report(if: wanted.contains(.jobs)) {
            try await context.agent.get(JobsAPI.estate)
        }
        async let edges: [EdgeStatus]? = report(if: wanted.contains(.edges)) {
            try await context.agent.get(EdgeAPI.estate)
        }
        async let updates: [UpdateStatus]? = report(if: wanted.contains(.updates)) { try await readUpdates() }
        async let databases: [DatabaseSize]? = report(if: wanted.contains(.databases)) {
            try await readDatabases(isLocal: isLocal)
        }
        async let stacks: [String: StackRecord]? = report(if: wanted.contains(.stacks)) {
            await readStacks(isLocal: isLocal)
        }
        var details = ConsoleDetails()
        details.stacks = await stacks
        details.service = await service
        details.jobs = await jobs
        details.edges = await edges
        if wanted.contains(.edges) {
            details.guards = context.table.board.current?.rules.routes.compactMapValues(Self.guards)
        }
        details.updates = await updates
        details.databases = await databases
        return details
    }

    private static func guards(of route: RouteOptions) -> String? {
        if route.isUnpublished == true { return "not published" }
        let people: String? = route.login.map { "login: \($0.isEmpty ? "nobody" : $0.joined(separator: ", "))" }
        let parts = [people, route.openPaths.map { _ in "open paths" }, route.allow.map { _ in "listed addresses" }]
        return route.isGuarded ? parts.compactMap(\.self).joined(separator: "; ") : nil
    }

    /// Reads one report. Its timeout is shorter than the console's, so that a slow report does not hide the others.
    private func report<Value: Sendable>(
        if isWanted: Bool,
        _ read: @escaping @Sendable () async throws -> Value?
    ) async -> Value? {
        guard isWanted, let value = await answer(within: 5, read) else { return nil }
        return value
    }

    private func readService(_ name: String, isLocal: Bool) async -> ServiceDetails? {
        if let service = try? await context.docker.service(name) { return ServiceDetails(service) }
        guard !isLocal else { return nil }
        return await askPeers(ConsoleDetails.Selection([], service: name)).compactMap(\.service).first
    }

    private func readDatabases(isLocal: Bool) async throws -> [DatabaseSize]? {
        if let result = try? await Shell.run(DatabaseSize.list), result.succeeded {
            return try DatabaseSize.parse(result.output)
        }
        guard !isLocal else { return nil }
        return await askPeers(ConsoleDetails.Selection([.databases])).compactMap(\.databases).first
    }

    private func readStacks(isLocal: Bool) async -> [String: StackRecord]? {
        if let records = try? await StackRecordReader(context: context).read() { return records }
        guard !isLocal else { return nil }
        return await askPeers(ConsoleDetails.Selection([.stacks])).compactMap(\.stacks).first
    }

    /// Asks the Swarm leader, because only its agent knows the progress of an update.
    private func readUpdates() async throws -> [UpdateStatus]? {
        if await context.table.isLeader(context.settings.address) {
            return try await context.agent.get(ImageUpdatesAPI.list)
        }
        guard let leader = await leadingPeer() else { return nil }
        let reply = await context.peers.ask(leader, ImageUpdatesAPI.list, NoContent(), within: .seconds(5))
        return try reply.get()
    }

    private func leadingPeer() async -> Peers.Peer? {
        for peer in context.peers.all {
            let isLeader = await context.table.isLeader(peer.address)
            if isLeader { return peer }
        }
        // A worker cannot list the Swarm's nodes.
        let hosts = await context.peers.ask(StatusAPI.host)
        return hosts.first { $0.value?.swarm?.leader == true }?.peer
    }

    private func askPeers(_ selection: ConsoleDetails.Selection) async -> [ConsoleDetails] {
        await context.peers.ask(ConsoleAPI.request(for: selection).query("local", true)).compactMap(\.value)
    }
}
