import AgentAPI
import EngineTypes
import Estate
import Foundation
import Hummingbird
import Planning
import Platform
import Systems

@testable import Agent

/// An estate whose stacks have confusable names, and the reports that root would read about it. The stack `site` has a
/// service `site_b`, which is also the name of another stack.
enum LimitedEstate {
    /// A user who is limited to `site` must never see these. `taboo` marks the data of the hosts and the other stacks.
    static let foreignWords: [String] = ["site_b_", "site-2", "forum", "taboo"]
    static let start = Date(timeIntervalSince1970: 1000)
    static let later = Date(timeIntervalSince1970: 2000)

    static let services: [ServiceStatus] = [
        service("site", "web"), service("site", "b"), service("site_b", "web"), service("site-2", "web"),
        service("forum", "web"),
    ]
    static let routes: [RouteStatus] = [
        RouteStatus(host: "www.example", service: "site_web", upstreams: 1),
        RouteStatus(host: "www.example/taboo", service: "site_b_web", upstreams: 0),
        RouteStatus(host: "forum.example", service: "forum_web", upstreams: 0),
    ]

    static func limit(_ stacks: String..., isReadOnly: Bool = false) -> StackLimit {
        var grants: [String: StackLimit.Grant] = [:]
        for stack in stacks { grants[stack] = StackLimit.Grant(services: ["id-\(stack)-web"], since: 1000) }
        return StackLimit(stacks: grants, isReadOnly: isReadOnly)
    }

    static func leaks(in text: String) -> [String] { foreignWords.filter { text.contains($0) } }

    private static func mark(_ stack: String) -> String { stack == "site" ? "harmless" : "taboo" }

    private static func service(_ stack: String, _ name: String) -> ServiceStatus {
        let id = "id-\(stack)-\(name)"
        var status = ServiceStatus(id: id, stack: stack, service: name, image: mark(stack), running: 0, desired: 1)
        status.problem = "its volume is used by forum_web.1.abc"
        status.updateMessage = "taboo"
        return status
    }

    static var containers: [ContainerStatus] {
        let own: [ContainerStatus] = services.map { service -> ContainerStatus in
            ContainerStatus(
                host: "kestrel",
                stack: service.stack,
                service: service.service,
                id: "c-\(service.name)",
                name: "\(service.name).1.abc",
                image: service.image,
                state: .running
            )
        }
        let loose = ContainerStatus(
            host: "kestrel",
            stack: "",
            service: "",
            id: "taboo",
            name: "site_web",
            image: "taboo",
            state: .running
        )
        return own + [loose]
    }

    static var status: EstateStatus {
        let host = HostStatus(name: "kestrel", address: "taboo", answered: true, problem: "taboo")
        return EstateStatus(estate: "home", at: Date(), hosts: [host], services: services, routes: routes)
    }

    static var events: EstateEvents {
        func event(_ what: String, _ subject: String, _ detail: String, at time: Date = LimitedEstate.later)
            -> JournalEntry
        {
            JournalEntry(time: time, host: "kestrel", what: what, subject: subject, detail: detail)
        }
        var all: [JournalEntry] = services.map { event(JournalEntry.What.died, $0.name, mark($0.stack)) }
        all.append(event(JournalEntry.What.release, "site_b", "taboo"))
        all.append(event(JournalEntry.What.release, "site", "taboo", at: start.addingTimeInterval(-1)))
        all.append(event("trivet apply", "site", "taboo"))
        all.append(event("restarted", "site_web", "it waited for site-2_web"))
        return EstateEvents(events: all)
    }

    static var alerts: AlertsReport {
        func alert(_ name: String, _ summary: String) -> AlertsReport.Alert {
            AlertsReport.Alert(
                name: name,
                severity: "warning",
                summary: summary,
                next: "",
                since: later,
                quiet: "taboo"
            )
        }
        let down: [AlertsReport.Alert] = services.map { alert("ServiceDown", "\($0.name) is not running") }
        return AlertsReport(
            alerts: down + [alert("WatchFailed", "site_web taboo")],
            silences: [AlertsReport.Silence(id: "1", what: "site_web", who: "ann", why: "taboo", until: later)],
            watches: [AlertsReport.Watch(name: "taboo", isWell: true, now: "")]
        )
    }

    static var volumes: EstateVolumes {
        let users: [VolumeStatus.User] = services.map {
            VolumeStatus.User(host: "kestrel", container: "\($0.name).1.abc", isRunning: true)
        }
        let shared = VolumeStatus(name: "common", users: users, problem: "taboo")
        let other = VolumeStatus(name: "site_taboo", users: Array(users.suffix(3)))
        return EstateVolumes(engine: nil, volumes: [shared, other], removed: [], missing: ["merlin": "taboo"])
    }

    static var day: DailyMetrics {
        var day = DailyMetrics(now: Date())
        for service in services { day.services[service.name] = DailyMetrics.Service() }
        day.hosts["taboo"] = [:]
        return day
    }

    static var jobs: [JobStatus] {
        services.map { service -> JobStatus in
            var job = JobStatus(name: "tidy-\(service.name)", service: service.name, at: "every 1h", next: later)
            var run = JobRun(job: job.name, id: "1", start: later)
            run.log = [mark(service.stack)]
            job.runs = [run]
            return job
        }
    }

    static func details(of name: String?) -> ConsoleDetails {
        var details = ConsoleDetails()
        if let service = services.first(where: { $0.name == name }) {
            details.service = ServiceDetails(environment: ["\(mark(service.stack))=1"], label: nil)
        }
        details.stacks = services.reduce(into: [:]) { records, service in
            let (databases, history) = ([BackupItem(.database, "taboo")], ReleaseHistory(stack: service.stack))
            records[service.stack] = StackRecord(
                databases: databases,
                mounts: ["\(service.stack)_data"],
                history: history
            )
        }
        details.jobs = jobs
        details.updates = services.map {
            UpdateStatus(name: $0.name, stack: $0.stack, services: [$0.name], policy: .notify, image: $0.image)
        }
        let certificate = EdgeStatus.Certificate(name: "forum.example", until: later)
        details.edges = [EdgeStatus(host: "kestrel", certificates: [certificate], problem: "taboo")]
        details.guards = ["www.example/taboo": "login: bob"]
        return details
    }

    /// Stands in for the agent's own socket. It responds with the whole estate.
    static func router() -> Hummingbird.Router<BasicRequestContext> {
        let router = Hummingbird.Router(context: BasicRequestContext.self)
        router.serve(StatusAPI.health) { _ in "ok" }
        router.serve(StatusAPI.estate) { _ in status }
        router.accept(StatusAPI.nextChange) { _ in try await Task.sleep(for: .milliseconds(200)) }
        router.serve(SwarmAPI.services) { _ in services }
        router.serve(EdgeAPI.routes) { _ in routes }
        router.serve(SwarmAPI.estateContainers) { _ in EstateContainers(containers: containers) }
        router.serve(JournalAPI.estateEvents) { _ in events }
        router.serve(MonitoringAPI.alerts) { _ in alerts }
        router.serve(MonitoringAPI.day) { _ in day }
        router.serve(VolumesAPI.estate) { _ in volumes }
        router.serve(JobsAPI.estate) { _ in jobs }
        router.serve(ConsoleAPI.details) { call in details(of: call.query("service")) }
        router.serve(MonitoringAPI.graphs) { call -> [MetricGraph] in
            let query: String = call.query("query") ?? ""
            let isOwn: Bool = query.contains(#"route="www.example""#) && !query.contains("=~")
            return [MetricGraph(watch: isOwn ? nil : "taboo", query: query, seconds: 3600, end: 3600)]
        }
        for route in [LogsAPI.stream, LogsAPI.streamOfStacks] {
            router.serveRaw(route) { call in AgentResponses.text(try log(LogsAPI.read({ call.query($0) }))) }
        }
        return router
    }

    private static func log(_ query: LogQuery?) throws -> String {
        var text = ""
        for container in containers where query?.selects(container) == true {
            let entry = LogEntry(
                source: container.name,
                host: container.host,
                stream: "stdout",
                time: "2026-01-01T00:00:00Z",
                text: "a \(container.image) line"
            )
            let records: [UInt8] = try LogRecords.encode([LogMessage.line(entry: entry, container: container.id)])
            text += String(decoding: records, as: UTF8.self)
        }
        return text
    }
}
