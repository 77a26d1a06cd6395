import AgentAPI
import Engines
import Estate
import FoundationEssentials
import Hosts
import Hummingbird
import Planning
import Platform
import ServiceLifecycle
import Synchronization
import Systems
import Timeouts

/// The part of the agent that configures the local Caddy and serves its DNS lookups of tasks.
struct EdgePart: AgentPart {
    let system = EdgeSystem.name
    let services: [any Service]
    private let state = EdgeHealth()
    private let context: AgentContext
    private let wayIn: IngressSettings
    private let files: CertificateFiles?
    private let board = ObservableCertificates()
    private let refusals: CertificateErrorLog

    init(_ context: AgentContext) {
        let settings = context.settings
        self.context = context
        let wayIn = settings.wayIn ?? IngressSettings()
        self.wayIn = wayIn
        files = wayIn.acme.map { CertificateFiles(acme: $0) }
        refusals = CertificateErrorLog(missingRecord: IngressSettings.missingRecord(to: wayIn.addresses ?? []))
        var services: [any Service] = [
            ResolverService(
                port: settings.port + 1,
                socketNote: context.paths.resolverNote,
                board: context.table.board,
                logger: context.logger
            ),
            CaddyController(
                caddy: Caddy.Client(http: context.http, socket: context.paths.caddy),
                tableController: context.table,
                port: settings.edgePort,
                resolverPort: settings.port + 1,
                adminSocket: context.paths.caddy,
                wayIn: wayIn,
                certificates: board,
                console: settings.console,
                updateToken: settings.hasUpdates == true ? HostFile.text(ImageUpdatesSystem.token) : nil,
                takesReleases: settings.takesReleases == true,
                health: state,
                logger: context.logger
            ),
        ]
        if wayIn.isSecure {
            services.append(
                CertificateController(
                    host: settings.host,
                    wayIn: wayIn,
                    files: files,
                    peers: context.peers,
                    suspects: context.suspects,
                    table: context.table,
                    board: board,
                    logger: context.logger
                )
            )
        }
        if wayIn.acme != nil {
            services.append(OrderWatcher(wayIn: wayIn, table: context.table, board: board, logger: context.logger))
        }
        self.services = services
    }

    func health() async -> SystemHealth? {
        let host = context.settings.host
        guard state.problem == nil else { return SystemHealth(problems: ["Caddy on \(host) does not respond"]) }
        if let problem = await context.table.rulesProblem {
            return SystemHealth(
                problems: ["\(host) cannot read the routes' rules, so it serves no new routes: \(problem)"],
                next: "trivet apply    store the rules again"
            )
        }
        guard let certificates = board.certificates, certificates.source == .here else { return nil }
        let missing = await missingNames(certificates)
        let endings = certificates.pairs.compactMap(ending)
        guard !missing.isEmpty || !endings.isEmpty else { return nil }
        let affected: [String] = missing + endings.map(\.name)
        let fromCaddy = await refusals.words(for: affected.filter { !wayIn.usesDNSChallenge($0) })
        let words: [String: String] = fromCaddy.merging(board.orderErrors) { _, fromLego in fromLego }
        let problems =
            missing.compactMap { name in words[name].map { "there is no certificate for \(name) yet: \($0)" } }
            + endings.map { name, ending in
                "the certificate for \(name) \(ending) and was not renewed" + (words[name].map { ": \($0)" } ?? "")
            }
        guard !problems.isEmpty else { return nil }
        return SystemHealth(
            problems: problems,
            next: "trivet routes    check DNS, certificates and tasks for each route"
        )
    }

    /// Describes the expiry of a certificate that is overdue for renewal. Skips private names, which `trivet apply`
    /// renews.
    private func ending(_ pair: EdgeCertificates.Pair) -> (name: String, words: String)? {
        guard let name = pair.names.first, wayIn.expectsACMECertificate(name) else { return nil }
        let now = TaskClock.unixTime
        return CertificateFiles.lifetime(of: pair.chain)?.ending(now: now).map { (name, $0) }
    }

    private func missingNames(_ certificates: EdgeCertificates) async -> [String] {
        let names = wayIn.names(with: await context.table.current())
        return names.subtracting(certificates.names).filter(wayIn.expectsACMECertificate).sorted()
    }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(EdgeAPI.certificates) { _ in
            (files?.all() ?? []).map { CertificateSummary(name: $0.name, until: $0.until) }
        }
        router.serve(EdgeAPI.certificate) { call in
            guard let entry = try files?.entry(call.parameter("name")) else {
                throw AgentResponses.Refusal(.notFound, "there is no such certificate")
            }
            return entry
        }
        router.serve(RulesProgress.endpoint) { _ in await progress() }
        router.serve(EdgeAPI.host) { call in await checkedStatus(if: call.query("check") == "true") }
        router.serve(EdgeAPI.estate) { call in
            let checks = call.query("check") == "true"
            let own = await checkedStatus(if: checks)
            let others = await context.peers.ask(EdgeAPI.host.query("check", checks))
            let all = others.map { $0.value ?? EdgeStatus(host: $0.peer.name, problem: $0.problem) }
            return (all + [own]).sorted { $0.host < $1.host }
        }
    }

    private func progress() async -> RulesProgress {
        let table = await context.table.current()
        return RulesProgress(inAgent: table?.rulesNumber ?? 0, inCaddy: state.rulesNumber.load(ordering: .relaxed))
    }

    /// Returns the status, and tests the routes' outside targets on request.
    private func checkedStatus(if checks: Bool) async -> EdgeStatus {
        var result = status()
        if checks, let table = await context.table.current() {
            result.unreachableTargets = await UpstreamCheck.unreachableTargets(of: table.rules)
        }
        return result
    }

    private func status() -> EdgeStatus {
        let certificates = (board.certificates?.pairs ?? []).flatMap { pair in
            pair.names.map { EdgeStatus.Certificate(name: $0, until: Date(timeIntervalSince1970: Double(pair.until))) }
        }
        var status = EdgeStatus(
            host: context.settings.host,
            certificates: certificates.sorted { $0.name < $1.name },
            problem: state.problem
        )
        status.ordering = board.ordering
        let failed = board.stalledOrders.merging(board.orderErrors) { $1 }
        status.failedOrders = failed.isEmpty ? nil : failed
        return status
    }

    func metrics(_ page: inout MetricsPage) async {
        page.family("trivet_agent_edge_fed", "gauge", "1 while Caddy has the routing table.")
        page.sample([], state.problem == nil ? 1 : 0)
        page.family("trivet_agent_edge_loads_total", "counter", "Number of Caddy configuration loads.")
        page.sample([], state.loads.load(ordering: .relaxed))
    }
}
