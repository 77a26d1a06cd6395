import ArgumentParser
import EngineTypes
import Estate
import Hosts
import Operations
import Platform
import Systems
import Workspace

struct StatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show the estate's health and fault tolerance, or everything about one stack.",
        discussion: """
            The first line is the verdict. Problems follow, with causes before their effects, and then warnings,
            suggested commands and tables. The verdict of a healthy estate starts with `all is well`. A front page
            that responds with a server error and a critical alert are problems too.

            The first host that responds reports on the whole estate. It queries the other hosts with a timeout of 2
            seconds, and names those that do not respond. The command also works while trivet.yaml has errors, as long
            as a host can be read from it.

            With a stack's name, the command shows that stack's services, routes, volumes, databases, jobs, backups and
            releases, and adds up its memory, CPU and disk usage.

            Exits with code 1 if the estate, or the named stack, has a problem.

            EXAMPLES
              trivet status
              trivet status site
              trivet status --format json | jq .verdict
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "Show only this stack, with its data and releases.", completion: .estate(.stacks)) var stack:
        String?
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let context = try estate.context()
        if let stack { return try await show(stack, in: context) }
        let workspace = context.workspace
        let isText = format == .text
        async let closed: [Note] = isText ? workspace.ingressWarnings() : []
        let status = try await Terminal.whileBusy { try await EstateClient(context).status(withPages: true) }
        switch format {
        case .json: try Listing.json(status)
        case .text: print(StatusText.render(status, closed: await closed, estate: try? workspace.draft()))
        }
        for line in await ServerAccount.advice(on: status, in: context) { Terminal.say("note: \(line)") }
        if !status.verdict.well { throw SilentExit(status: ExitCode.failed.rawValue) }
    }

    private func show(_ name: String, in context: OperationContext) async throws {
        let inspection = StackInspection(context)
        let (summary, isEstateWell) = try await Terminal.whileBusy { try await inspection.summary(of: name) }
        try Listing.print(summary, as: format, text: StackText.render(summary, isEstateWell: isEstateWell))
        if !summary.problems.isEmpty { throw SilentExit(status: ExitCode.failed.rawValue) }
    }
}

/// Formats the text output of `trivet status`.
enum StatusText {
    /// - Parameters:
    ///   - closed: notes about settings that keep visitors from reaching the configured routes.
    ///   - estate: the estate file, which says which ports are open and which stacks still have to move.
    static func render(_ status: EstateStatus, closed: [Note] = [], estate: Estate? = nil) -> String {
        let verdict = status.verdict.well ? Paint.green(status.verdict.line) : Paint.red(status.verdict.line)
        var parts = ["\(status.estate): \(verdict)"]
        parts += problems(status)
        var shown = Set(status.verdict.problems)
        let versions = status.versionNotes(operatorVersion: TrivetVersion.current.number)
        let warnings: [String] = status.notes + versions + closed.map(\.text) + status.missingSafeguards
        let notes = warnings.filter { shown.insert($0).inserted }
        parts += notes.map { "  \(Paint.yellow("!")) \(Terminal.visible($0))" }
        parts += next(status).map { "  next: \($0)" }
        if status.verdict.well, let way = status.wayToFaultTolerance { parts.append("  \(way)") }
        parts.append("")
        parts.append(Listing.table(status.hosts))
        if let spare = status.spareMemory {
            parts.append(spare.isShort ? Paint.yellow(spare.sentence) : spare.sentence)
        }
        if Quorum(hosts: status.hosts).isLost, !status.services.isEmpty || !status.routes.isEmpty {
            let cause = Quorum(hosts: status.hosts).isUnknown ? "did not respond in time" : "has no quorum"
            parts += ["", Paint.red("The Swarm \(cause), so this is the last known state:")]
        }
        if !status.services.isEmpty {
            parts += ["", Listing.table(ServiceRow.all(status.services, of: estate))]
        }
        let routes = status.routes.filter { !RelayedPort.isPublic(routeName: $0.host) }
        if !routes.isEmpty { parts += ["", Listing.table(routes)] }
        if let routes = status.edgeRoutes { parts += ["", Listing.table(routes)] }
        let copies: [CopyStatus] = status.hosts.flatMap { $0.copies ?? [] }
        if !copies.isEmpty { parts += ["", Listing.table(copies)] }
        let ports = PortRow.all(in: status, open: estate?.network.open)
        if !ports.isEmpty { parts += ["", Listing.table(ports)] }
        return parts.joined(separator: "\n")
    }

    /// Indents consequences below their causes. Those of a boot end by themselves, so only the first few are shown.
    private static func problems(_ status: EstateStatus) -> [String] {
        let consequences: [String] = status.verdict.consequences ?? []
        let hidden: [String] = status.isBooting && consequences.count > 6 ? Array(consequences.dropFirst(5)) : []
        return status.verdict.problems.compactMap { (problem: String) -> String? in
            guard consequences.contains(problem) else { return "  \(Paint.red("✗")) \(Terminal.visible(problem))" }
            if problem == hidden.first { return "    - and \(hidden.count) more, which `--format json` lists" }
            return hidden.contains(problem) ? nil : "    - \(Terminal.visible(problem))"
        }
    }

    /// Suggests commands that diagnose or fix the current problems.
    static func next(_ status: EstateStatus) -> [String] {
        guard !status.isBooting else { return ["trivet status    shows in a minute whether any problem remains"] }
        let silent = status.hosts.filter { !$0.answered }.map(\.name)
        let short = status.services.filter { service in
            service.running < service.desired && !service.isUpdating
                || [.paused, .rollbackPaused].contains(service.update)
        }
        let ailing = status.hosts.filter { host in
            let edge = host.health[EdgeSystem.name]
            return host.answered && (host.docker == nil || host.problem != nil || (edge != nil && edge?.next == nil))
        }
        var next = silent.map { "trivet plan --host \($0)    tests SSH access and shows what is missing" }
        next += ailing.map { "trivet plan --host \($0.name)    shows what is missing; `trivet apply` fixes it" }
        next += Set(status.hosts.flatMap { $0.health.values.compactMap(\.next) }).sorted()
        if status.database?.problems.isEmpty == false || status.postgres?.problems.isEmpty == false {
            next.append("trivet db status    shows the state of each database member")
        }
        let behind = status.hosts.filter { !($0.updates?.isComplete ?? true) }.map(\.name)
        if !behind.isEmpty {
            let which = behind.count == status.hosts.count ? "--all" : behind.joined(separator: " ")
            next.append("trivet host upgrade \(which)    installs the pending updates, one host at a time")
        }
        let holds = status.services.compactMap(\.hold)
        next += Set(holds.map { "\($0.command)    finishes \($0.reason), if it was interrupted" }).sorted()
        next += status.services.compactMap { service in
            // A growth cannot be given up for one service.
            guard let hold = service.hold, hold.command != "trivet apply" else { return nil }
            return "trivet service resume \(service.name)    gives up \(hold.reason) instead"
        }
        if let first = short.first?.name ?? status.routes.first(where: { $0.failure != nil })?.service {
            next.append("trivet logs \(first)    shows the service's latest log lines")
        }
        return next
    }
}

extension HostStatus: Listable {
    static let columns = ["HOST", "ADDRESS", "STATE", "SWARM", "CONTAINERS", "CORES", "LOAD", "MEMORY", "DISK", "UP"]
    static let droppableColumns = ["ADDRESS", "CORES"]

    var cells: [String] {
        guard answered else { return [name, address, "no response", problem ?? "", "", "", "", "", "", ""] }
        let role = swarm.map { $0.leader ? "leader" : $0.role.rawValue } ?? "-"
        let processors: String = cores.map { String($0) } ?? "-"
        return [
            name, address, problem ?? "ok", role, containersRunning.map(String.init) ?? "-", processors,
            load.first.map { "\(Double(Int($0 * 10)) / 10)" } ?? "-", Sizes.share(memory), Sizes.share(disk),
            uptime.map(Age.text) ?? "-",
        ]
    }
}

extension ServiceStatus: Listable {
    static let columns = ["SERVICE", "RUNNING", "IMAGE", "UPDATE"]
    static let droppableColumns = ["IMAGE"]
    var cells: [String] {
        let state = paused == nil ? outcome ?? "\(running) of \(desired)" : (hold == nil ? "paused" : "held")
        return [name, state, ImageReference.short(image), note]
    }
}

extension ServiceStatus {
    /// The text of the UPDATE column. It omits past failures once all tasks run again.
    private var note: String {
        if let hold { return "waits for \(hold.reason)" }
        if paused != nil { return "`trivet service resume \(name)` starts it" }
        let isPaused = [.paused, .rollbackPaused].contains(update)
        if running < desired || isPaused, let problem { return problem }
        if !isUpdating, let words = images?.words { return words }
        // Swarm reports `completed` for the rest of the service's life, so that state is not worth showing.
        return update == .completed ? "" : update?.name ?? ""
    }
}

extension EdgeRouteStatus: Listable {
    static let columns = ["ROUTE", "TARGET"]
    var cells: [String] { [host, destination] }
}

extension RouteStatus: Listable {
    static let columns = ["ROUTE", "SERVICE", "UPSTREAMS"]
    var cells: [String] {
        let isUnknown: Bool = works == nil && upstreams > 0 && relayedPort == nil
        let state: String = "\(upstreams)" + (isUnknown ? ", page unknown: no response in time" : "")
        return [host, service, problem ?? failure ?? state]
    }
}
