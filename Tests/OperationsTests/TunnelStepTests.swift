import Engines
import Foundation
import Planning
import Synchronization
import TestSupport
import Testing

@testable import Estate
@testable import Operations
@testable import Systems

/// Hosts that keep what they are given, and whose connectors connect at once.
private final class ConnectorHosts: HostAccess {
    let roster = Docker.Roster()
    let reachable: [String]
    let failures: [Failure] = []
    /// Contents of files by `HOST PATH`.
    private let files = Mutex<[String: String]>([:])
    private let isCutOff: Bool
    private let runningStack: String?

    init(_ hosts: [String], isCutOff: Bool = false, runningStack: String? = nil) {
        self.runningStack = runningStack
        reachable = hosts
        self.isCutOff = isCutOff
    }

    var tokens: Set<String> { files.withLock { Set($0.values) } }
    func facts(of host: String) -> Facts? { nil }
    func run(_ command: Command, on host: String) async throws -> CommandResult {
        let runs = command.arguments.contains("label=com.docker.stack.namespace=\(runningStack ?? "")")
        return CommandResult(status: 0, output: runs ? "0/0\n1/1\n" : "0/0\n")
    }
    func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String {
        #"{"host":"\#(host)","connections":\#(isCutOff ? 0 : 4)}"#
    }
    func observe(_ resources: [Resource], on host: String) async throws -> [Observation] {
        try resources.map { resource in
            let text = files.withLock { $0["\(host) \(resource.id.name)"] }
            switch resource {
            case .file(let file):
                let digest = text.map(Digest.sha256) ?? ""
                let seen = File.Observed(
                    exists: text != nil,
                    mode: file.mode,
                    owner: "root",
                    group: "root",
                    digest: digest
                )
                return try Observation(json: Self.json(seen))
            default: return try Observation(json: Self.json(Unit.Observed(active: .active, enabled: .enabled)))
            }
        }
    }
    func apply(
        _ resource: Resource,
        _ change: Change,
        system: SystemName,
        on host: String,
        report: @escaping Reporter
    ) async throws {
        guard case .file(let file) = resource else { return }
        files.withLock { $0["\(host) \(file.path)"] = file.content.reveal() }
    }
    private static func json(_ value: some Encodable) throws -> String {
        String(decoding: try JSONEncoder().encode(value), as: UTF8.self)
    }
}

/// The way in through Cloudflare, against a program that behaves like it.
@Suite(.patientTimeouts) struct TunnelStepTests {
    private static let hosts = ["kestrel", "merlin", "osprey"]

    private static func goal(
        _ names: [String] = ["weather.example", "www.weather.example"],
        zones: [String] = ["weather.example"],
        protected: [ProtectedName] = [],
        only: Set<String>? = nil,
        takesOver: Bool = false,
        secrets: [String] = ["first"]
    ) -> TunnelGoal {
        TunnelGoal(
            estate: "weather-watch",
            account: CloudflareDouble.account,
            zones: zones,
            names: names,
            protected: protected,
            network: zones.isEmpty ? nil : "10.0.0.0/24",
            hosts: hosts,
            only: only,
            takesOver: takesOver,
            secrets: secrets.map { secret in
                Secret(Data(String(repeating: secret, count: 8).utf8).base64EncodedString())
            }
        )
    }

    private static func run(
        _ goal: TunnelGoal,
        _ client: Cloudflare.Client,
        on hosts: any HostAccess = ConnectorHosts(hosts),
        stopping: @escaping @Sendable () -> Bool = { false }
    ) async -> [Failure] {
        await StepRunner(hosts: hosts, system: TunnelSystem.name, stage: 0, sink: { _ in }, isStopping: stopping)
            .run(TunnelStep(goal: goal, api: CloudflareTunnelClient(client: client, pause: .zero)))
    }

    private static func refusals(_ goal: TunnelGoal, _ client: Cloudflare.Client) async -> [Failure] {
        let step = TunnelStep(goal: goal, api: CloudflareTunnelClient(client: client, pause: .zero))
        let decision = step.decide(await step.observe(ConnectorHosts(hosts)))
        return decision.refusals + [decision.failure].compactMap(\.self)
    }

    @Test func `the first apply points the DNS records at the tunnel, and the second writes nothing`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        let hosts = ConnectorHosts(Self.hosts)
        #expect(await Self.run(Self.goal(), cloudflare.client(), on: hosts).isEmpty)
        let first = try await cloudflare.control()
        #expect(Set(first.state.records.map(\.name)) == ["weather.example", "www.weather.example"])
        #expect(first.state.records.allSatisfy { $0.content.hasSuffix(".cfargotunnel.com") })
        #expect(hosts.tokens.count == 1)
        #expect(await Self.run(Self.goal(), cloudflare.client(), on: hosts).isEmpty)
        #expect(try await cloudflare.control().writes.count == first.writes.count)
    }

    @Test func `a DNS record is removed with its route, and unmanaged records stay`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        try await cloudflare.control(
            #"{"records":[{"type":"TXT","name":"weather.example","content":"theirs","comment":"Trivet:Weather-watch"}]}"#
        )
        let hosts = ConnectorHosts(Self.hosts)
        #expect(await Self.run(Self.goal(), cloudflare.client(), on: hosts).isEmpty)
        #expect(await Self.run(Self.goal(["www.weather.example"]), cloudflare.client(), on: hosts).isEmpty)
        let names = try await cloudflare.control().state.records.map { "\($0.name) \($0.content == "theirs")" }
        #expect(Set(names) == ["weather.example true", "www.weather.example false"])
    }

    @Test func `a record that points elsewhere is replaced only with permission to take it over`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        try await cloudflare.control(#"{"records":[{"type":"A","name":"weather.example","content":"203.0.113.11"}]}"#)
        #expect(await Self.run(Self.goal(), cloudflare.client()).isEmpty)
        let refusals = await Self.refusals(Self.goal(), cloudflare.client())
        #expect(
            refusals.map(\.what) == [
                "weather.example already has a DNS record that Trivet did not create: A 203.0.113.11"
            ]
        )
        #expect(try await cloudflare.control().state.records.contains { $0.content == "203.0.113.11" })
        #expect(await Self.run(Self.goal(takesOver: true), cloudflare.client()).isEmpty)
        #expect(try await !cloudflare.control().state.records.contains { $0.content == "203.0.113.11" })
    }

    /// Returns the goal of an estate with two adopted stacks, whose names still lead to the old server.
    private static func adopting(_ cloudflare: CloudflareDouble) async throws -> TunnelGoal {
        var goal = Self.goal()
        for name in goal.names {
            try await cloudflare.control(#"{"records":[{"type":"A","name":"\#(name)","content":"203.0.113.11"}]}"#)
        }
        goal.adoptedNames = ["site": ["weather.example"], "blog": ["www.weather.example"]]
        return goal
    }

    private static func oldNames(_ cloudflare: CloudflareDouble) async throws -> [String] {
        try await cloudflare.control().state.records.filter { $0.content == "203.0.113.11" }.map(\.name).sorted()
    }

    @Test func `the names of a stack that has not moved are neither a conflict nor taken over`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        var goal = try await Self.adopting(cloudflare)
        #expect(await Self.refusals(goal, cloudflare.client()).isEmpty)
        goal.takesOver = true
        let hosts = ConnectorHosts(Self.hosts, runningStack: "site")
        #expect(await Self.run(goal, cloudflare.client(), on: hosts).isEmpty)
        #expect(try await Self.oldNames(cloudflare) == ["www.weather.example"])
    }

    @Test func `a move switches the names of one application, and the way back restores them`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        let goal = try await Self.adopting(cloudflare)
        let api = CloudflareTunnelClient(client: cloudflare.client())
        let names = TunnelNameSwitch(["weather.example"], goal: goal, api: api)
        await #expect(throws: Failure.self) { _ = try await names.oldRecords() }
        #expect(await Self.run(goal, cloudflare.client()).isEmpty)
        let saved = try await names.oldRecords()
        for _ in 1...2 { try await names.pointToEstate() }
        #expect(try await Self.oldNames(cloudflare) == ["www.weather.example"])
        #expect(try await names.oldRecords().isEmpty)
        for _ in 1...2 { try await names.restore(saved) }
        #expect(try await Self.oldNames(cloudflare) == goal.names)
        #expect(try await cloudflare.control().state.records.count == 2)
    }

    @Test(arguments: [
        ("/accounts", "POST"), ("/accounts", "PUT"), ("/zones", "POST"),
    ])
    func `a lost response creates no duplicate tunnel or record`(path: String, method: String)
        async throws
    {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        try await cloudflare.control(
            #"{"fail_next":{"how":"drop_after","method":"\#(method)","path_prefix":"\#(path)"}}"#
        )
        #expect(await Self.run(Self.goal(), cloudflare.client()).isEmpty)
        let state = try await cloudflare.control().state
        #expect(state.tunnels.count == 1)
        #expect(state.records.count == 2)
    }

    @Test func `a rate limit is waited out`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        let limit = #"{"fail_next":{"how":"429","method":"POST","retry_after":240}}"#
        try await cloudflare.control(limit)
        #expect(await Self.run(Self.goal(), cloudflare.client()).isEmpty)
        try await cloudflare.control(#"{"fail_next":{"how":"429","method":"GET","retry_after":240}}"#)
        let refusals = await Self.refusals(Self.goal(), cloudflare.client(waits: false))
        #expect(refusals.first?.words == "Cloudflare's rate limit is reached, and resets in 240 s")
    }

    @Test(arguments: [
        ("Cloudflare Tunnel Write", "Account · Cloudflare Tunnel · Edit"),
        ("DNS Write", "Zone · DNS · Edit"),
        ("Zone Read", "Zone · Zone · Read"),
    ])
    func `the error names the permission that a token lacks`(permission: String, words: String) async throws {
        let all = ["Cloudflare Tunnel Write", "DNS Write", "Zone Read"].filter { $0 != permission }
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        try await cloudflare.control(#"{"permissions":\#(all)}"#)
        let failure = await Self.refusals(Self.goal(), cloudflare.client()).first
        #expect(failure?.next == "grant the token \(words) at dash.cloudflare.com/profile/api-tokens")
        #expect(try await cloudflare.control().writes.isEmpty)
    }

    @Test func `a pending or foreign zone blocks only its own names`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        try await cloudflare.control(
            #"{"zones":[{"name":"new.example","status":"pending"},{"name":"their.example","account":"other"}]}"#
        )
        let goal = Self.goal(
            ["new.example", "their.example", "weather.example"],
            zones: ["new.example", "their.example", "weather.example"]
        )
        #expect(await Self.run(goal, cloudflare.client()).isEmpty)
        #expect(try await cloudflare.control().state.records.map(\.name) == ["weather.example"])
        #expect(
            await Self.refusals(goal, cloudflare.client()).map(\.what) == [
                "new.example still uses its old name servers, so Cloudflare does not serve its DNS records",
                "their.example is not a zone of this account",
            ]
        )
    }

    @Test func `a tunnel of the same name that somebody else made is never touched`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        #expect(await Self.run(Self.goal(secrets: ["theirs"]), cloudflare.client()).isEmpty)
        let writes = try await cloudflare.control().writes.count
        let failures = await Self.run(Self.goal(secrets: ["ours"]), cloudflare.client())
        #expect(failures.first?.what.contains("that does not belong to this estate") == true)
        #expect(try await cloudflare.control().writes.count == writes)
    }

    @Test func `a new secret reaches all hosts`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        let hosts = ConnectorHosts(Self.hosts)
        #expect(await Self.run(Self.goal(secrets: ["first"]), cloudflare.client(), on: hosts).isEmpty)
        let old = hosts.tokens
        #expect(await Self.run(Self.goal(secrets: ["second", "first"]), cloudflare.client(), on: hosts).isEmpty)
        #expect(hosts.tokens.count == 1)
        #expect(hosts.tokens.isDisjoint(with: old))
    }

    @Test func `a protected name is applied idempotently, and its protection can be removed without errors`()
        async throws
    {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        let people = ProtectedName(
            hostName: "www.weather.example",
            people: ["mildred@weather.example", "@weather.example"]
        )
        let hosts = ConnectorHosts(Self.hosts)
        #expect(await Self.run(Self.goal(protected: [people]), cloudflare.client(), on: hosts).isEmpty)
        let writes = try await cloudflare.control().writes.count
        #expect(await Self.run(Self.goal(protected: [people]), cloudflare.client(), on: hosts).isEmpty)
        #expect(try await cloudflare.control().writes.count == writes)
        #expect(await Self.run(Self.goal(), cloudflare.client(), on: hosts).isEmpty)
    }

    private static let guarded = goal(protected: [
        ProtectedName(hostName: "www.weather.example", people: ["@a.example"])
    ])

    private static func plan(_ goal: TunnelGoal, _ client: Cloudflare.Client) async -> ClusterStepPlan {
        let step = TunnelStep(goal: goal, api: CloudflareTunnelClient(client: client, pause: .zero))
        return await step.outlook(ConnectorHosts(hosts), system: TunnelSystem.name, stage: 0)([])
    }

    @Test func `a plan warns while only the account's members can log in to a protected name`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        let warning = try #require(await Self.plan(Self.guarded, cloudflare.client()).warnings.first)
        #expect(warning.contains("www.weather.example") && warning.contains("One-time PIN"))
        #expect(await Self.plan(Self.goal(), cloudflare.client()).warnings == [])
        let members = #"{"type":"cloudflare","config":{"restrict_to_account_members":true}}"#
        let open = #"{"type":"cloudflare","config":{"restrict_to_account_members":false}}"#
        for methods in [members + #",{"type":"onetimepin","config":{}}"#, open, ""] {
            try await cloudflare.control(#"{"identity_providers":[\#(methods)]}"#)
            #expect(await Self.plan(Self.guarded, cloudflare.client()).warnings == [], "\(methods)")
        }
    }

    @Test func `login methods that cannot be read are reported, and block nothing`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        try await cloudflare.control(#"{"identity_providers":[{"type":7}]}"#)
        let plan = await Self.plan(Self.guarded, cloudflare.client())
        #expect(plan.warnings.first?.contains("cannot tell who can log in") == true)
        #expect(plan.failures.isEmpty && !plan.steps.isEmpty)
    }

    @Test func `an apply that is stopped anywhere is finished by the next`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        let hosts = ConnectorHosts(Self.hosts)
        for _ in 0..<20 {
            // One round, and somebody interrupts.
            let rounds = Mutex(0)
            let failures = await Self.run(Self.goal(), cloudflare.client(), on: hosts) {
                rounds.withLock {
                    $0 += 1; return $0 > 1
                }
            }
            if failures.isEmpty { break }
        }
        let state = try await cloudflare.control().state
        #expect(state.tunnels.count == 1)
        #expect(state.records.count == 2)
        #expect(hosts.tokens.count == 1)
    }

    @Test func `an estate without zones deletes its records and its tunnel`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        let hosts = ConnectorHosts(Self.hosts)
        #expect(await Self.run(Self.goal(), cloudflare.client(), on: hosts).isEmpty)
        #expect(await Self.run(Self.goal([], zones: []), cloudflare.client(), on: hosts).isEmpty)
        let state = try await cloudflare.control().state
        #expect(state.records.isEmpty)
        #expect(state.tunnels.allSatisfy { $0.deleted_at != nil })
    }
}
