import AgentAPI
import ArgumentParser
import Engines
import Estate
import Operations
import Planning
import Platform
import Systems
import Workspace

/// `trivet routes`
struct RoutesCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "routes",
        abstract: "Each name's way from the Internet to its tasks, and what is broken on it.",
        discussion: """
            This machine asks the DNS and then each address, as a browser would; the
            hosts tell of certificates, edges and tasks. Ends with code 1 when a way
            is broken. A lab has a DNS and an authority of its own, which are asked.

            EXAMPLES
              trivet routes
              trivet routes www.weather.example
              trivet routes --root ca.pem     trusts an authority of your own
              trivet routes --format json | jq '.[].problems'
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "A name; all when none is given.", completion: .estate(.routes)) var name: String?
    @Option(help: ArgumentHelp("Trust the authorities of this PEM file alone.", valueName: "file"), completion: .file())
    var root: String?
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func run() async throws {
        let context = try estate.context()
        let workspace = context.workspace
        let spec = try workspace.draft()
        let visitor = try await RouteVisitor.make(for: spec, in: workspace, root: root)
        let client = EstateClient(context)
        async let edges = Self.edges(client)
        let routes = try await client.status().routes.filter { name == nil || $0.host == name?.lowercased() }
        guard name == nil || !routes.isEmpty else {
            throw Failure(.invalid, "no route is called \(name ?? "")", next: "`trivet routes` lists them all")
        }
        let looks = await visitor.looks(at: routes.map(\.host), of: spec)
        let tunnels =
            spec.edge.cloudflare == nil ? [] : try await client.get(TunnelAPI.estate)
        let known = try await edges
        let reports = routes.map { RouteReport($0, of: spec, edges: known, tunnels: tunnels, look: looks[$0.host]) }
        switch format {
        case .json: try Listing.json(reports)
        case .text: print(Self.text(reports))
        }
        if reports.contains(where: { !$0.problems.isEmpty }) { throw EndedWith(status: ExitCode.failed.rawValue) }
    }

    /// The first agents did not tell of their edges.
    private static func edges(_ client: EstateClient) async throws -> [EdgeStatus] {
        do {
            return try await client.get(EdgeAPI.estate)
        } catch let failure as Failure where failure.kind == .refused {
            Terminal.say("the hosts do not tell of certificates: `trivet apply` brings them this version of Trivet")
            return []
        }
    }

    static func text(_ reports: [RouteReport]) -> String {
        guard !reports.isEmpty else {
            return "No stack has a route yet: write `routes: { weather.example: web:80 }` below it."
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
    static let columns = ["NAME", "WAY", "CERTIFICATE", "LEADS TO", "ANSWER", "TASKS"]

    /// All addresses and the service stand in the JSON.
    var cells: [String] {
        let others = addresses.count > 1 ? " +\(addresses.count - 1)" : ""
        return [
            name, words, certificate, (addresses.first ?? "-") + others, answer.map(String.init) ?? "-", "\(tasks)",
        ]
    }

    private var words: String {
        switch way {
        case .tunnel: "Cloudflare"
        case .certificate: "ACME"
        case .own: "internal"
        case .inside: "private"
        }
    }

    private var certificate: String {
        if let until { return SpaceWords.day(until) }
        return way == .certificate || way == .own ? "none yet" : "-"
    }
}
