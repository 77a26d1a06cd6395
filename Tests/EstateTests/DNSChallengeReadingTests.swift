import Testing

@testable import Estate

struct DNSChallengeReadingTests {
    static func text(_ acme: String, route: String = "*.try.weather.example") -> String {
        """
        estate: x
        hosts: { box: local }
        edge: { acme: { \(acme) } }
        stacks: { site: { compose: site.yaml, routes: { "\(route)": "web:80" } } }
        """
    }

    static let email = "email: ops@weather.example"

    @Test func `the provider and its options are read, and off permits a wildcard without them`() {
        let acme = "\(Self.email), dns: { hetzner: !secret dns, all: true, resolver: 192.0.2.53 }"
        let wanted = DNSChallenge(provider: .hetzner, secretName: "dns", isForAllNames: true, resolver: "192.0.2.53")
        #expect(EstateReader.read(Self.text(acme), file: "trivet.yaml").value?.edge.acme?.dns == wanted)
        #expect(EstateReader.read(Self.text("dns: off"), file: "trivet.yaml").faults.isEmpty)
    }

    static let mistakes: [(String, String)] = [
        (text(email), "needs the DNS-01 challenge"),
        (text("dns: { hetzner: !secret dns }"), "`email` is missing"),
        (text("\(email), dns: {}"), "exactly one"),
        (text("\(email), dns: { hetzner: !secret a, cloudflare: !secret b }"), "exactly one"),
        (text("\(email), dns: { hetzner: token }"), "plain text"),
        (text("\(email), dns: { hetzner: !secret dns }", route: "*.weather.internal"), "not in the public DNS"),
    ]

    @Test(arguments: mistakes)
    func `each mistake is reported once`(text: String, problem: String) {
        let faults = EstateReader.read(text, file: "trivet.yaml").faults
        #expect(faults.map { $0.problem.contains(problem) } == [true], "\(faults)")
    }
}
