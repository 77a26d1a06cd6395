import Planning
import Testing

@testable import Estate
@testable import Systems

struct DNSCertificateTests {
    let names: Set<String> = [
        "*.try.example", "a.try.example", "b.try.example", "nas.example", "nas.lan", "www.example",
    ]

    func settings(all: Bool = false) -> IngressSettings {
        let dns = DNSChallenge(provider: .hetzner, secretName: "dns", isForAllNames: all)
        return IngressSettings(
            acme: IngressSettings.ACME(email: "ops@weather.example", directory: "https://ca.example", dns: dns),
            internalNames: ["b.try.example", "nas.example", "nas.lan"]
        )
    }

    @Test func `wildcards and internal names are ordered when missing or in their last third`() {
        let stored = ["*.try.example": CertificateLifetime(from: 0, until: 90)]
        #expect(settings().dueOrders(among: names, stored: stored, now: 59) == ["nas.example"])
        #expect(settings().dueOrders(among: names, stored: stored, now: 61) == ["*.try.example", "nas.example"])
        #expect(settings(all: true).dueOrders(among: names, stored: stored, now: 0) == ["nas.example", "www.example"])
        #expect(settings().privatelySignedNames == ["nas.lan"])
    }

    @Test func `a name keeps its own certificate until its wildcard arrives`() {
        let before = settings().servedNames(among: names, stored: ["a.try.example", "gone.example"])
        #expect(before == ["a.try.example": ["a.try.example"]])
        let after = settings().servedNames(among: names, stored: ["a.try.example", "*.try.example"])
        #expect(after == ["*.try.example": ["*.try.example", "a.try.example", "b.try.example"]])
    }

    @Test func `the ordering Caddy is given the wildcard and orders none of its names`() {
        let groups: [[String]] = [["*.try.example", "a.try.example"], ["www.example"]]
        let pairs = groups.map { EdgeCertificates.Pair(names: $0, chain: $0[0], key: Secret("key"), until: 0) }
        let loaded = EdgeCertificates(pairs: pairs, source: .here)
        #expect(CaddyConfiguration.TLS(settings(), loaded).certificates?.pairs.map(\.certificate) == ["*.try.example"])
        let skipped = CaddyConfiguration.unmanagedNames(RoutingTable(), settings(), loaded)
        #expect(names.subtracting(skipped) == ["www.example"])
    }

    @Test func `a failing order waits longer each time and blocks no other`() {
        var schedule = OrderSchedule()
        var attempts: [String] = []
        for minute in 0...8 {
            guard let name = schedule.next(due: ["a", "b"], now: .seconds(minute * 60)) else { continue }
            schedule.finished(name, now: .seconds(minute * 60))
            attempts.append("\(name)\(minute)")
        }
        #expect(attempts == ["a0", "b1", "a2", "b3", "a6", "b7"])
    }

    @Test func `the token is not among lego's arguments`() throws {
        let acme = try #require(settings().acme)
        let command = Lego.order("*.try.example", from: acme, token: Secret("hidden"))
        #expect(!command.description.contains("hidden"))
        #expect(command.environment[Lego.tokenVariable] == "hidden")
    }

    /// Returns whether each of lego's runs followed CNAME records, and the error. A run with an empty log succeeds.
    private func obtain(logs: [String]) async throws -> (followed: [Bool], problem: String?) {
        let acme = try #require(settings().acme)
        var followed: [Bool] = []
        do {
            try await Lego.obtain("*.try.example", from: acme, token: Secret("hidden")) { command in
                let log = logs.dropFirst(followed.count).first ?? ""
                followed.append(command.environment["LEGO_DISABLE_CNAME_SUPPORT"] != "true")
                return CommandResult(status: log.isEmpty ? 0 : 1, errors: log)
            }
            return (followed, nil)
        } catch let failure as Failure {
            return (followed, failure.what)
        }
    }

    static let noZone = Lego.hookErrorPrefix + "the token has no zone for _acme-challenge.try.example"

    @Test func `a wildcard CNAME is not followed`() async throws {
        let outcome = try await obtain(logs: [""])
        #expect(outcome.followed == [false] && outcome.problem == nil)
    }

    @Test(arguments: [noZone, "[*.try.example] time limit exceeded: last error: NS did not return the expected record"])
    func `a delegated challenge is followed when its own name does not work`(log: String) async throws {
        let outcome = try await obtain(logs: [log, ""])
        #expect(outcome.followed == [false, true] && outcome.problem == nil)
    }

    @Test func `a refusal of the authority is not repeated`() async throws {
        let outcome = try await obtain(logs: ["acme: error: 429"])
        #expect(outcome.followed == [false] && outcome.problem == "acme: error: 429")
    }

    @Test func `the error mentions a CNAME record only if there is one`() async throws {
        #expect(try await obtain(logs: [Self.noZone, Self.noZone]).problem == Self.noZone)
        let problem = try await obtain(logs: [Self.noZone, "[INFO] Found CNAME entry\ntime limit exceeded"]).problem
        #expect(problem == "\(Self.noZone); at the target of its CNAME record: time limit exceeded")
    }

    @Test func `the provider's error is preferred to lego's last line`() {
        let end = "\terror: one or more domains had a problem:\n[nas.example] acme: error: 403\n\n"
        let refusal = Lego.hookErrorPrefix + "hetzner: unauthorized"
        #expect(Lego.cause(in: end) == "[nas.example] acme: error: 403")
        #expect(Lego.cause(in: "2027/01/01 06:39:02 \(refusal)\n\n\(end)") == refusal)
    }
}
