import AgentAPI
import AsyncHTTPClient
import Engines
import Estate
import Foundation
import HTTPTypes
import Hummingbird
import Logging
import NIOCore
import NIOEmbedded
import Planning
import Systems
import TestSupport
import Testing
import Timeouts

@testable import Agent
@testable import Console

/// The real console and the agent's real socket for it, as users who are limited to some stacks meet them.
@Suite(.patientTimeouts) struct LimitedConsoleTests {
    /// The console's routes that refuse a limited user. A new route belongs here or in `LimitedRoutes`.
    private static let refusedPages: Set<String> = [
        "GET /graphs", "GET /backups", "GET /hosts", "GET /hosts/{name}", "GET /terminals",
    ]
    /// The agent's reports that have a limited form. A new route belongs here, in `refusedReports` or in `ConsoleGate`.
    private static let limitedReports: [String] = [
        StatusAPI.estate.path, StatusAPI.nextChange.path, SwarmAPI.estateContainers.path, JournalAPI.estateEvents.path,
        MonitoringAPI.alerts.path, MonitoringAPI.day.path, MonitoringAPI.graphs.path, VolumesAPI.estate.path,
        ConsoleAPI.details.path, LogsAPI.stream.path,
    ]
    private static let refusedReports: [String] = [BackupsAPI.estate.path]
    private static let names: [String] = [
        "site_web", "site_b", "site_b_web", "site-2", "forum", "forum_web", "tidy-forum_web", "kestrel", "web", "_",
    ]

    @Test func `no endpoint of the agent gives a limited user a word of another stack`() async throws {
        try await LimitedHost.with { host in
            let whole: Set<String> = Set(Self.limitedReports + Self.refusedReports)
            let limited: [String] = (Self.limitedReports + [ConsoleAPI.limitedVisitor.path]).map {
                ConsoleAPI.limitedPrefix + $0
            }
            let classified: Set<String> = whole.union(limited).union(ConsoleGate.openEndpoints)
            var seen = ""
            for route in host.api.routerForConsole().routes {
                let path: String = route.path.description
                #expect(classified.contains(path), "\(route) is not classified for limited users")
                let filled: String = path.replacing("{", with: "").replacing("}", with: "").replacing("**", with: "x")
                for name in Self.names {
                    let query =
                        "?names=\(name)&service=\(name)&stacks=forum&reports=jobs,updates,edges,databases,stacks"
                    let method: Wire.Method = route.method == .get ? .get : .post
                    let answer = try await host.ask(method, filled + query + "&query=up&seconds=3600", as: "eve")
                    #expect(LimitedEstate.leaks(in: answer.text) == [], "\(route) with \(name): \(answer.text)")
                    if whole.contains(path) { #expect(answer.status == 403, "\(route)") }
                    seen += answer.text
                }
                guard whole.contains(path) || limited.contains(path) else { continue }
                for person in ["guest", "nobody"] {
                    let answer = try await host.ask(.get, filled, as: person)
                    #expect(answer.status == 403, "\(route) as \(person)")
                }
            }
            for word in ["a harmless line", "site_web is not running", "tidy-site_web", "common", "container died"] {
                #expect(seen.contains(word), "\(word)")
            }
            let unlimited = try await host.ask(.get, ConsoleAPI.details.query("reports", "jobs").target, as: "ann")
            #expect(unlimited.text.contains("tidy-forum_web"))
        }
    }

    @Test func `no route of the console gives a limited user a word of another stack`() async throws {
        try await LimitedHost.with { host in
            // Another user's pages fill the console's caches first.
            for path in ["/services", "/jobs", "/updates", "/routes", "/services/forum_web"] {
                try await host.awaitPage(path, as: "bob", showing: "forum")
            }
            try await host.awaitPage("/services", as: "eve", showing: "site_web")
            #expect(
                Set(host.routes.map(\.name)) == LimitedRoutes.all.union(Self.refusedPages),
                "classify the new route"
            )
            for route in host.routes where route.name != "POST /leave" {
                for name in Self.names {
                    for path in Self.paths(of: route.path, for: name) {
                        let query = "?on=\(name)&log=\(name)&q=\(name)&name=\(name)&route=\(name)&grep=line&query=up"
                        let page = try await host.open(
                            path + query,
                            as: "eve",
                            method: route.method,
                            form: "on=\(name)"
                        )
                        // A page may repeat the name that it was asked for.
                        let isForeign: Bool = !LimitedEstate.leaks(in: name).isEmpty
                        let text: String = isForeign ? page.text.replacing(name, with: "") : page.text
                        #expect(LimitedEstate.leaks(in: text) == [], "\(route.name) with \(name): \(text)")
                        if Self.refusedPages.contains(route.name) { #expect(page.status == 403, "\(route.name)") }
                    }
                }
            }
            for path in ["/log?log=site_web", "/logs?grep=line", "/live?log=site_web"] {
                try await host.awaitPage(path, as: "eve", showing: "a harmless line")
            }
        }
    }

    private static func paths(of pattern: String, for name: String) -> [String] {
        let path: String = pattern.replacing("{name}", with: name).replacing("{number}", with: "0")
        return Set(ConsoleAction.allCases.map { path.replacing("{action}", with: $0.rawValue) }).sorted()
    }

    @Test func `the agent runs a limited user's commands only on their own services`() async throws {
        try await LimitedHost.with { host in
            let cases: [(person: String, command: String, status: Int)] = [
                ("eve", "service restart -- site_web", 200), ("eve", "service restart -- site_b", 200),
                ("eve", "service scale -- site_web 2", 200), ("eve", "jobs --run -- tidy-site_web", 200),
                ("eve", "update --now --approval abc -- site_web", 200), ("ann", "service pause -- forum_web", 200),
                ("eve", "service restart -- site_b_web", 403), ("eve", "service pause -- site-2_web", 403),
                ("eve", "update --now -- site_b", 403), ("eve", "update back -- forum", 403),
                ("eve", "jobs --run -- tidy-forum_web", 403), ("eve", "service move -- site_web kestrel", 403),
                ("eve", "service scale -- site_web 9999", 403), ("bob", "service restart -- forum_web", 403),
                ("guest", "service restart -- site_web", 403),
            ]
            for one in cases {
                let words: [String] = one.command.split(separator: " ").map { String($0) }
                let request = ConsoleCommandRequest(session: host.session(of: one.person), words: words)
                let body: [UInt8]? = try AgentBody.encode(request)
                let answer = try await host.agent.send(.post, ConsoleAPI.runCommand.path, body: body)
                #expect(answer.status == one.status, "\(one.person): \(one.command)")
            }
        }
    }

    @Test func `a new limit applies to an open session, and a console that knows no limits sees a guest`() async throws
    {
        try await LimitedHost.with { host in
            try await host.awaitPage("/services", as: "bob", showing: "forum")
            let body: [UInt8]? = try AgentBody.encode(
                LimitedInvitation(person: "bob", limit: LimitedEstate.limit("site"))
            )
            let invited = try await host.root.send(.post, ConsoleAPI.inviteLimited.path, body: body)
            #expect(invited.text.contains("/join#bob.guest."))
            let first = try await host.open("/services", as: "bob")
            #expect(LimitedEstate.leaks(in: first.text) == [])
            try await host.awaitPage("/services", as: "bob", showing: "site_web")
            let asked = try await host.agent.send(.get, ConsoleAPI.visitor.filling(host.session(of: "bob")).target)
            #expect(asked.status == 401)
            let wider: [UInt8]? = try AgentBody.encode(ConsoleInvitation(person: "bob", role: .operate))
            let refused = try await host.root.send(.post, ConsoleAPI.invite.path, body: wider)
            #expect(refused.status == 409)
        }
    }
}

/// A host with a console and its users: ann has no limit, eve operates `site`, and bob views `forum`.
private struct LimitedHost: Sendable {
    struct Route: Sendable {
        var name: String
        var path: String
        var method: HTTPRequest.Method
    }

    /// Collects a response, and ends an event stream after the log's first event.
    private struct Collector: ResponseBodyWriter, Sendable {
        let text: Shared<String>

        @concurrent func write(_ buffer: ByteBuffer) async throws {
            let piece = String(buffer: buffer)
            text.change { $0 += piece }
            if piece.hasPrefix("event: history") || piece.hasPrefix("event: problem") { throw CancellationError() }
        }

        @concurrent func finish(_ trailingHeaders: HTTPFields?) async throws {}
    }

    private static let name = "console.example"

    let api: AgentServer
    /// The agent's socket for the console.
    let agent: Wire
    /// The agent's API for root.
    let root: Wire
    let routes: [Route]
    private let pages: RouterResponder<ConsoleRequestContext>
    private let console: HostedConsole

    private static var users: ConsoleUsers {
        var users = ConsoleUsers()
        users.setLimit(LimitedEstate.limit("site"), of: "eve", now: 1)
        users.setLimit(LimitedEstate.limit("forum", isReadOnly: true), of: "bob", now: 1)
        for person in ["ann", "eve", "bob", "guest"] {
            let link: String = users.isLimited(person) ? ConsoleUsers.limitedLinkPrefix + person : person
            let role: ConsoleUsers.Role = person == "ann" ? .operate : .guest
            users.add(
                ConsoleUsers.Device(person: person, role: role, key: "k", link: link, added: 1),
                id: "\(person)-1"
            )
        }
        return users
    }

    private init(in place: String) throws {
        var paths = AgentPaths()
        (paths.socket, paths.docker) = ("\(place)/estate.sock", "\(place)/docker.sock")
        (paths.journal, paths.consoleKey) = ("\(place)/journal.sqlite", "\(place)/key")
        (paths.heartbeats, paths.people, paths.table) = ("\(place)/heartbeats", "\(place)/people", "\(place)/table")
        try Data("key".utf8).write(to: URL(fileURLWithPath: paths.consoleKey))
        try JSONEncoder().encode(Self.users).write(to: URL(fileURLWithPath: paths.people))
        var settings = WatcherTests.settings
        settings.wayIn = IngressSettings(consoleName: Self.name)
        api = try AgentAssembly(
            settings: settings,
            paths: paths,
            http: .shared,
            tls: nil,
            version: "1",
            environment: [:]
        )
        .api
        let wire = Wire(http: HTTPClient.shared, socket: "\(place)/console.sock", deadline: .seconds(60))
        let hosted = HostedConsole(name: Self.name, agent: wire, slowAgent: wire)
        let router = Hummingbird.Router(context: ConsoleRequestContext.self)
        hosted.addRoutes(to: router)
        agent = wire
        root = Wire(http: HTTPClient.shared, socket: "\(place)/root.sock", deadline: .seconds(60))
        routes = router.routes.map { Route(name: $0.description, path: $0.path.description, method: $0.method) }
        pages = router.buildResponder()
        console = hosted
    }

    static func with(_ body: (LimitedHost) async throws -> Void) async throws {
        let place = "/tmp/trivet-limits-\(UUID().uuidString.prefix(8).lowercased())"
        try FileManager.default.createDirectory(atPath: place, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: place) }
        let host = try LimitedHost(in: place)
        let api: AgentServer = host.api
        let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let listeners: [Listener] = [
            Listener(place: .socket("\(place)/estate.sock"), router: { LimitedEstate.router() }, logger: logger),
            Listener(place: .socket("\(place)/console.sock"), router: { api.routerForConsole() }, logger: logger),
            Listener(place: .socket("\(place)/root.sock"), router: { api.router(isForPeers: false) }, logger: logger),
        ]
        try await withThrowingTaskGroup(of: Void.self) { group in
            for listener in listeners { group.addTask { try await listener.run() } }
            for socket in ["estate", "console", "root"] {
                let wire = Wire(http: HTTPClient.shared, socket: "\(place)/\(socket).sock", deadline: .seconds(20))
                try await waitUntil { (try? await wire.send(.get, "/healthz")) != nil }
            }
            group.addTask { await host.console.work() }
            try await body(host)
            group.cancelAll()
        }
    }

    func session(of person: String) -> String {
        let round: String = Self.users.round(of: "\(person)-1", of: person)
        return TokenSigner(key: Secret("key")).write("session", ["\(person)-1", round, "\(TaskClock.unixTime)"])
    }

    func ask(_ method: Wire.Method, _ target: String, as person: String) async throws -> Wire.Response {
        try await agent.send(method, target, headers: [(ConsoleAPI.sessionHeader, session(of: person))])
    }

    func open(_ path: String, as person: String, method: HTTPRequest.Method = .get, form: String = "") async throws
        -> (status: Int, text: String)
    {
        var head = HTTPRequest(method: method, scheme: "http", authority: Self.name, path: path)
        head.headerFields[.cookie] = "__Host-trivet=\(session(of: person))"
        head.headerFields[.origin] = "https://\(Self.name)"
        let request = Request(head: head, body: RequestBody(buffer: ByteBuffer(string: form)))
        let response = try await pages.respond(to: request, context: Self.context())
        let status: Int = response.status.code
        let text = Shared("")
        try? await response.body.write(Collector(text: text))
        return (status: status, text: text.value)
    }

    func awaitPage(_ path: String, as person: String, showing word: String) async throws {
        try await waitUntil { try await open(path, as: person).text.contains(word) }
    }

    private static func context() -> ConsoleRequestContext {
        ConsoleRequestContext(source: .init(channel: EmbeddedChannel(), logger: Logger(label: "test")))
    }
}
