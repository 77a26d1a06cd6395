import Engines
import Estate
import Planning
import TestSupport
import Testing

@testable import Operations
@testable import Systems

/// The routes' DNS records, against programs that behave like the providers.
@Suite(.patientTimeouts) struct RecordStepTests {
    private static let hub = "trivet-watch.weather.example"
    private let hosts = HostRecords(
        provider: .cloudflare,
        mark: "trivet:watch",
        addresses: ["a": ["203.0.113.1"], "b": ["203.0.113.2"], "c": ["203.0.113.3"]]
    )

    private func with(_ kind: DNSChallenge.Provider, _ body: (any DNSProvider) async throws -> Void) async throws {
        guard kind == .hetzner else {
            let cloudflare = try CloudflareDouble()
            defer { cloudflare.stop() }
            return try await body(CloudflareDNS(cloudflare.client()))
        }
        let cloud = try StandIn("hetzner")
        defer { cloud.stop() }
        try await body(HetznerDNS(Hetzner.Client(token: "write", address: "http://\(cloud.server)/v1") { _, _ in }))
    }

    private func step(_ names: [String], _ provider: any DNSProvider, takesOver: Bool = false) -> RecordStep {
        RecordStep(
            goal: RecordGoal(estate: "watch", hosts: hosts, names: names, takesOver: takesOver),
            provider: provider
        )
    }

    private func estate(serving: String = #"["a", "b"]"#) -> FakeHosts {
        FakeHosts(["a", "b", "c"], agent: { _ in serving })
    }

    private func run(_ step: RecordStep) async -> [Failure] {
        await StepRunner(hosts: estate(), system: DNSSystem.name, stage: 0, sink: { _ in }, isStopping: { false })
            .run(step)
    }

    private func zone(_ provider: any DNSProvider) async throws -> DNSZone {
        try #require(try await provider.zones().first { $0.name == "weather.example" })
    }

    private func listing(_ provider: any DNSProvider) async throws -> [String] {
        try await provider.records(in: zone(provider)).map { "\($0.name) \($0.value)" }.sorted()
    }

    @Test(arguments: DNSChallenge.Provider.allCases)
    func `routes lead to the hosts that serve, follow a failure, and leave with their records`(
        kind: DNSChallenge.Provider
    ) async throws {
        try await with(kind) { provider in
            let step = step(["weather.example", "blog.weather.example"], provider)
            #expect(await run(step).isEmpty)
            let apex = ["weather.example 203.0.113.1", "weather.example 203.0.113.2"]
            let alias = "blog.weather.example \(Self.hub)"
            #expect(
                try await listing(provider) == [alias, "\(Self.hub) 203.0.113.1", "\(Self.hub) 203.0.113.2"] + apex
            )
            #expect(step.decide(await step.observe(estate())).actions.isEmpty)

            let zone = try await zone(provider)
            let standing = HostRecords.Standing(serving: ["b"], out: ["a"])
            try await provider.apply(hosts.following(standing, in: provider.records(in: zone)), in: zone)
            #expect(try await listing(provider) == [alias, "\(Self.hub) 203.0.113.2", apex[1]])

            #expect(await run(self.step([], provider)).isEmpty)
            #expect(try await listing(provider) == [])
        }
    }

    @Test(arguments: DNSChallenge.Provider.allCases)
    func `the record of somebody else is replaced only with --take-over`(kind: DNSChallenge.Provider) async throws {
        try await with(kind) { provider in
            let name = "shop.weather.example"
            let theirs = [("A", "192.0.2.7"), ("TXT", "\"theirs\"")].map {
                DNSRecord(name: name, type: $0, value: $1, comment: nil, ttl: 3600)
            }
            try await provider.apply(
                [DNSChange(name: name, present: [], removed: [], added: theirs)],
                in: zone(provider)
            )
            let refused = step([name], provider)
            #expect(
                refused.decide(await refused.observe(estate())).refusals.first?.next?.contains("--take-over") == true
            )
            _ = await run(refused)
            #expect(try await listing(provider).contains("\(name) 192.0.2.7"))

            #expect(await run(step([name], provider, takesOver: true)).isEmpty)
            let now = try await listing(provider).filter { $0.hasPrefix(name) }
            #expect(now == ["\(name) \"theirs\"", "\(name) 203.0.113.1", "\(name) 203.0.113.2"])
        }
    }

    @Test(arguments: DNSChallenge.Provider.allCases)
    func `a token without the zone stops the plan`(kind: DNSChallenge.Provider) async throws {
        try await with(kind) { provider in
            let step = step(["other.test"], provider)
            let decision = step.decide(await step.observe(estate()))
            #expect(decision.obstacles.first?.description.contains("has no zone for other.test") == true)
        }
    }

    @Test func `a zone without routes need not be readable`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        let provider = CloudflareDNS(cloudflare.client(waits: false))
        try await cloudflare.control(#"{"zones":[{"name":"other.example"}]}"#)
        let other = try #require(try await provider.zones().first { $0.name == "other.example" })
        try await cloudflare.control(#"{"fail_next":{"how":"500","path_prefix":"/zones/\#(other.id)"}}"#)
        let step = step(["weather.example"], provider)
        #expect(await step.observe(estate()).failure == nil)
    }

    @Test func `a restored record keeps Cloudflare's proxy`() async throws {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        try await cloudflare.control(
            #"{"records":[{"type":"A","name":"weather.example","content":"203.0.113.1","proxied":true,"comment":"trivet:watch"}]}"#
        )
        let provider = CloudflareDNS(cloudflare.client())
        #expect(await run(step(["weather.example"], provider)).isEmpty)
        let apex = try await provider.records(in: zone(provider)).filter { $0.name == "weather.example" }
        #expect(apex.map(\.isProxied) == [true, true])
    }

    @Test(arguments: [true, false])
    func `a take-over overwrites Cloudflare's records in place, and its plan names a lost proxy`(isProxied: Bool)
        async throws
    {
        let cloudflare = try CloudflareDouble()
        defer { cloudflare.stop() }
        // The second record already has the address of the first host.
        let theirs: [String] = ["192.0.2.7", "203.0.113.1"].map {
            #"{"type":"A","name":"weather.example","content":"\#($0)","proxied":\#(isProxied)}"#
        }
        let list = theirs.joined(separator: ",")
        try await cloudflare.control(#"{"records":[\#(list)]}"#)
        let provider = CloudflareDNS(cloudflare.client())
        let before = try await provider.records(in: zone(provider))
        let step = step(["weather.example"], provider, takesOver: true)
        let cautions: [String] = step.decide(await step.observe(estate())).actions.compactMap(\.change.caution)
        #expect(cautions.count == 1)
        #expect(cautions.first?.contains("Cloudflare's proxy") == isProxied)

        #expect(await run(step).isEmpty)
        let after = try await provider.records(in: zone(provider)).filter { $0.name == "weather.example" }
        #expect(after.map(\.id) == before.map(\.id))
        #expect(after.map(\.value) == ["203.0.113.2", "203.0.113.1"])
        #expect(after.map(\.isProxied) == [false, false])
    }
}
