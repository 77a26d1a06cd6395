import AgentAPI
import ArgumentParser
import Engines
import Estate
import Hosts
import Operations
import Planning
import Platform
import Systems
import Workspace

struct RoutesCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "routes",
        abstract: "Check each route from DNS to its tasks, and show what is broken.",
        discussion: """
            This machine resolves each name and requests it from every address, as a browser would. The hosts report the
            state of certificates, Caddy and tasks. In a lab, the command uses the lab's own DNS and certificate
            authority. Public and private ports are listed too, but only the hosts check them. Every host connects to the targets
            outside the Swarm.

            Exits with code 1 if a route is broken.

            EXAMPLES
              trivet routes
              trivet routes www.weather.example
              trivet routes weather.example/api
              trivet routes --root ca.pem     trust a private certificate authority
              trivet routes --format json | jq '.[].problems'
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The host name or route to check. Defaults to all routes.", completion: .estate(.routes)) var name:
        String?
    @Option(
        help: ArgumentHelp(
            "Trust only the certificate authorities in this PEM file of at most \(InputLimit.certificates.amount).",
            valueName: "file"
        ),
        completion: .file()
    )
    var root: String?
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let context = try estate.context()
        let workspace = context.workspace
        let spec = try workspace.draft()
        let visitor = try await RouteProber.make(for: spec, in: workspace, root: root)
        let client = EstateClient(context)
        let check = Task { [client] in try await client.get(EdgeAPI.estate.query("check", true)) }
        defer { check.cancel() }
        var all = try await client.status().routes
        if spec.edgeRules.routes.values.contains(where: { !$0.needsService }) {
            let table = try await client.get(EdgeAPI.table)
            all += table.edgeRoutes.map { RouteStatus(host: $0, service: "", upstreams: 0) }
        }
        let routes = Self.selecting(name, from: all).sorted { $0.host < $1.host }
        guard name == nil || !routes.isEmpty else {
            throw Failure(.invalid, "no route is called \(name ?? "")", next: "`trivet routes` lists them all")
        }
        let sites = routes.filter { $0.relayedPort == nil }
        let passes = await RouteProber.passes(for: sites.map(\.host), of: spec, from: client)
        var looks = try await context.dialogue.withProgressLine("requesting the routes from this machine") { _ in
            await visitor.looks(at: sites.map(\.host), of: spec, passes: passes)
        }
        let notices: [MaintenanceNotice] = (try? await client.get(MaintenanceAPI.state))?.notices ?? []
        for site in sites where notices.contains(where: { $0.covers(site.host) }) {
            looks[site.host]?.isInMaintenance = true
            Terminal.say("\(site.host) shows a maintenance page")
        }
        let tunnels =
            spec.edge.cloudflare == nil ? [] : try await client.get(TunnelAPI.estate)
        let known = try await context.dialogue.withProgressLine("waiting for the hosts' checks") { _ in
            try await check.value
        }
        let reports = routes.map { RouteReport($0, of: spec, edges: known, tunnels: tunnels, look: looks[$0.host]) }
        try Listing.print(reports, as: format, text: Self.text(reports))
        if reports.contains(where: { !$0.problems.isEmpty }) { throw SilentExit(status: ExitCode.failed.rawValue) }
    }

    /// Returns the route with this path, or all routes of this host name.
    static func selecting(_ text: String?, from routes: [RouteStatus]) -> [RouteStatus] {
        guard let text else { return routes }
        let wanted: String = RouteKey(parsing: text)?.description ?? text
        return routes.filter { $0.host == wanted || RouteKey($0.host).name == wanted }
    }

    static func text(_ reports: [RouteReport]) -> String {
        guard !reports.isEmpty else {
            return "No stack has a route yet. Add `routes: { weather.example: web:80 }` to a stack in the estate file."
        }
        let problems = reports.flatMap { report in
            report.problems.map { "  \(Paint.red("✗")) \(report.name): \($0)" }
        }
        return
            ([Listing.table([RouteReport.columns] + reports.map(\.cells))] + (problems.isEmpty ? [] : [""] + problems))
            .joined(separator: "\n")
    }
}

extension RouteReport: Listable {
    static let columns = ["NAME", "INGRESS", "CERTIFICATE", "ADDRESS", "STATUS", "TASKS"]

    /// The table shows only the first address. The JSON output has all addresses and the service.
    var cells: [String] {
        let others = addresses.count > 1 ? " +\(addresses.count - 1)" : ""
        let count: String = service.isEmpty ? "-" : "\(tasks)"
        return [
            name, words, certificate, (addresses.first ?? "-") + others, answer.map(String.init) ?? "-", count,
        ]
    }

    private var words: String {
        switch way {
        case .tunnel: "Cloudflare"
        case .certificate: "ACME"
        case .own: "internal"
        case .inside: "private"
        case .port: "public port"
        }
    }

    private var certificate: String {
        if let until { return DayFormat.day(until) }
        return way == .certificate || way == .own ? "none yet" : "-"
    }
}
