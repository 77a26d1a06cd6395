import ArgumentParser
import EngineTypes
import Estate
import Operations
import Platform
import Systems
import Workspace

/// `trivet status`
struct StatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Is all well, and can a host fail right now? Then hosts, services, routes.",
        discussion: """
            Any host answers for the whole estate; one that does not answer is shown as such. Ends with code 1 when
            something is not well.

            EXAMPLES
              trivet status
              trivet status --format json | jq .verdict
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func run() async throws {
        let context = try estate.context()
        let status = try await EstateClient(context).status()
        switch format {
        case .json: try Listing.json(status)
        case .text: print(StatusText.render(status, closed: context.workspace.closedDoors()))
        }
        for line in await ServerAccount.advice(on: status, in: context) { Terminal.say("note: \(line)") }
        if !status.verdict.well { throw EndedWith(status: ExitCode.failed.rawValue) }
    }
}

/// The estate's state as people read it.
enum StatusText {
    /// - Parameter closed: what keeps visitors out, though the estate's files mean to let them in.
    static func render(_ status: EstateStatus, closed: [Note] = []) -> String {
        let verdict = status.verdict.well ? Paint.green(status.verdict.line) : Paint.red(status.verdict.line)
        var parts = ["\(status.estate): \(verdict)"]
        parts += status.verdict.problems.map { "  \(Paint.red("✗")) \(Terminal.visible($0))" }
        parts += (status.notes + closed.map(\.text)).map { "  \(Paint.yellow("!")) \(Terminal.visible($0))" }
        parts += next(status).map { "  next: \($0)" }
        parts.append("")
        parts.append(Listing.table(status.hosts))
        if Quorum(hosts: status.hosts).isLost, !status.services.isEmpty || !status.routes.isEmpty {
            parts += ["", Paint.red("Without a quorum nobody knows better; last known:")]
        }
        if !status.services.isEmpty {
            parts += ["", Listing.table(status.services)]
        }
        if !status.routes.isEmpty {
            parts += ["", Listing.table(status.routes)]
        }
        return parts.joined(separator: "\n")
    }

    /// What to do about what is not well, where a command of ours shows or fixes it.
    static func next(_ status: EstateStatus) -> [String] {
        let silent = status.hosts.filter { !$0.answered }.map(\.name)
        let short = status.services.filter { service in
            service.running < service.desired && !service.isUpdating
                || [.paused, .rollbackPaused].contains(service.update)
        }
        let ailing = status.hosts.filter { host in
            let edge = host.health[EdgeSystem.name]
            return host.answered && (host.docker == nil || host.problem != nil || (edge != nil && edge?.next == nil))
        }
        var next = silent.map { "trivet plan --host \($0)    does SSH reach it, and what is missing there?" }
        next += ailing.map { "trivet plan --host \($0.name)    what is missing there; `trivet apply` fixes it" }
        next += Set(status.hosts.flatMap { $0.health.values.compactMap(\.next) }).sorted()
        if status.database?.problems.isEmpty == false {
            next.append("trivet db status    what state each member is in")
        }
        let behind = status.hosts.filter { !($0.updates?.isComplete ?? true) }.map(\.name)
        if !behind.isEmpty {
            let which = behind.count == status.hosts.count ? "--all" : behind.joined(separator: " ")
            next.append("trivet host upgrade \(which)    installs what waits, one host at a time")
        }
        let holds = status.services.compactMap(\.hold)
        next += Set(holds.map { "\($0.command)    finishes \($0.reason), if it was interrupted" }).sorted()
        if let first = short.first { next.append("trivet logs \(first.name)    what its tasks said last") }
        return next
    }
}

extension HostStatus: Listable {
    static let columns = ["HOST", "ADDRESS", "STATE", "SWARM", "CONTAINERS", "LOAD", "MEMORY", "DISK", "UP"]
    static let spare = ["ADDRESS"]

    var cells: [String] {
        guard answered else { return [name, address, "no answer", problem ?? "", "", "", "", "", ""] }
        let role = swarm.map { $0.leader ? "leader" : $0.role.rawValue } ?? "-"
        return [
            name, address, problem ?? "ok", role, containersRunning.map(String.init) ?? "-",
            load.first.map { "\(Double(Int($0 * 10)) / 10)" } ?? "-", Sizes.share(memory), Sizes.share(disk),
            uptime.map(Age.text) ?? "-",
        ]
    }
}

extension ServiceStatus: Listable {
    static let columns = ["SERVICE", "RUNNING", "IMAGE", "UPDATE"]
    static let spare = ["IMAGE"]
    var cells: [String] {
        let state = paused == nil ? outcome ?? "\(running) of \(desired)" : (hold == nil ? "paused" : "held")
        return ["\(stack)_\(service)", state, ImageReference.short(image), note]
    }
}

extension ServiceStatus {
    /// A failure of the past is no news once all runs again.
    private var note: String {
        if let hold { return "waits for \(hold.reason)" }
        if paused != nil { return "`trivet service resume \(name)` starts it" }
        let isPaused = [.paused, .rollbackPaused].contains(update)
        if running < desired || isPaused, let problem { return problem }
        if !isUpdating, let words = images?.words { return words }
        // It says so for as long as the service lives.
        return update == .completed ? "" : update?.name ?? ""
    }
}

extension RouteStatus: Listable {
    static let columns = ["ROUTE", "SERVICE", "UPSTREAMS"]
    var cells: [String] { [host, service, problem ?? "\(upstreams)"] }
}
