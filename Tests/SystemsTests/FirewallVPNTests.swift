import Estate
import Planning
import Systems
import Testing

@Suite struct FirewallVPNTests {
    /// A host that the operator reaches through `vpn0`.
    private func design(_ access: Facts.VPNInterface.Access, vpn: String? = nil) throws -> Design {
        var design = Fixtures.design(try #require(EstateReader.read(text(vpn: vpn), file: "trivet.yaml").value))
        design.facts["box"]?.client = "10.8.0.2"
        design.facts["box"]?.clientInterface = "vpn0"
        design.facts["box"]?.vpnInterfaces = [Facts.VPNInterface(name: "vpn0", access: access)]
        return design
    }

    private func text(vpn: String?) -> String {
        "estate: tern\nhosts: { box: box }\nnetwork:\n  admin: [10.8.0.2]\n" + (vpn.map { "  vpn: \($0)\n" } ?? "")
    }

    private func firewall(_ design: Design) throws -> Firewall {
        let all = FirewallSystem.resources(for: design.estate.hosts[0], in: design).compactMap { resource in
            if case .firewall(let firewall) = resource { firewall } else { nil }
        }
        return try #require(all.first)
    }

    private func step(_ design: Design, from saved: String? = nil) throws -> Plan.Step {
        let firewall = try firewall(design)
        let change = try #require(firewall.change(from: Firewall.Observed(saved: saved, live: true), in: PlanContext()))
        return Plan.Step(
            host: "box",
            system: FirewallSystem.name,
            resource: Resource.firewall(firewall).id,
            change: change,
            stage: 0
        )
    }

    private func obstacle(_ design: Design, from saved: String? = nil) throws -> Failure? {
        FirewallSystem.obstacle(to: try step(design, from: saved), on: design.estate.hosts[0], in: design)
    }

    @Test func `the port of WireGuard is open without a line in the estate file`() throws {
        let design = try design(.wireGuard(port: 51820))
        #expect(try firewall(design).ruleset.contains("udp dport 51820 accept"))
        #expect(try obstacle(design) == nil)
    }

    @Test func `an operator behind another VPN is asked for its port`() throws {
        #expect(try obstacle(design(.unknown))?.next?.contains("`vpn: [1194/udp]`") == true)
    }

    @Test func `a private network over another VPN needs its port too`() throws {
        var design = try design(.unknown)
        design.facts["box"]?.vpnInterfaces[0].name = "eth0"
        #expect(try obstacle(design)?.what.hasSuffix("the private network runs over eth0") == true)
    }

    @Test func `a VPN that the estate does not depend on stops nothing`() throws {
        var design = try design(.unknown)
        design.facts["box"]?.clientInterface = "eth1"
        #expect(try obstacle(design) == nil)
    }

    @Test(arguments: [("[1194/udp]", "udp dport 1194 accept"), ("[esp]", "meta l4proto 50 accept")])
    func `declared traffic is admitted`(vpn: String, rule: String) throws {
        #expect(try firewall(design(.unknown, vpn: vpn)).ruleset.contains(rule))
    }

    @Test(arguments: ["[1194/udp]", "[]"])
    func `a declaration turns the refusal into a warning`(vpn: String) throws {
        let design = try design(.unknown, vpn: vpn)
        let plan = Plan(estate: "tern", steps: [try step(design)])
        #expect(try obstacle(design) == nil)
        #expect(FirewallSystem.vpnWarnings(about: plan, in: design).count == 1)
    }

    @Test func `only the plan that takes the metadata from running containers warns of it`() throws {
        let closed = try design(.outgoing)
        var open = closed
        open.estate.network.allowsMetadata = true
        func warnings(from saved: String?) throws -> [String] {
            FirewallSystem.metadataWarnings(about: Plan(estate: "tern", steps: [try step(closed, from: saved)]))
        }
        #expect(try warnings(from: firewall(open).ruleset).count == 1)
        #expect(try warnings(from: nil).isEmpty)
    }

    @Test func `removing the key is refused while the operator depends on it`() throws {
        let saved = try firewall(design(.unknown, vpn: "[1194/udp]")).ruleset
        #expect(try obstacle(design(.unknown), from: saved) != nil)
    }

    @Test func `a VPN that works through the current rules does not stop other changes`() throws {
        let saved = try firewall(design(.unknown)).ruleset.replacing("10.8.0.2", with: "10.8.0.3")
        #expect(try obstacle(design(.unknown), from: saved) == nil)
    }

    @Test(arguments: ["[1194]", "[4789/udp]", "[22/tcp]", "[openvpn]", "1194/udp"])
    func `an unclear entry or an engine's port is a fault`(vpn: String) {
        #expect(EstateReader.read(text(vpn: vpn), file: "trivet.yaml").faults.count == 1)
    }
}
