import Estate
import Planning
import Systems
import Testing

@Suite struct FirewallAccessTests {
    private func estate(admin: String) throws -> Estate {
        let text = "estate: weather\nhosts: { box: box }\nnetwork: { admin: [\(admin)] }\n"
        return try #require(EstateReader.read(text, file: "trivet.yaml").value)
    }

    private func obstacle(client: String, admin: String) throws -> Failure? {
        let estate = try estate(admin: admin)
        return FirewallSystem.obstacle(for: estate.hosts[0], of: estate, facts: Facts(hostname: "box", client: client))
    }

    private func rules(admin: String, otherSSHPorts: [Int] = []) throws -> String {
        var design = Fixtures.design(try estate(admin: admin))
        design.facts["box"]?.otherSSHPorts = otherSSHPorts
        let rulesets = FirewallSystem.resources(for: design.estate.hosts[0], in: design).compactMap { resource in
            if case .firewall(let firewall) = resource { firewall.ruleset } else { nil }
        }
        return try #require(rulesets.first)
    }

    @Test func `an operator who comes by IPv6 is told the range to admit`() throws {
        let failure = try obstacle(client: "2001:db8:7:1:a:b:c:d", admin: "198.51.100.7")
        #expect(failure?.next?.contains(#"`admin: ["2001:db8:7:1::/64"]`"#) == true)
        #expect(try obstacle(client: "2001:db8:7:1:a:b:c:d", admin: #""2001:db8:7::/56""#) == nil)
    }

    @Test(arguments: ["::1", "127.0.0.1"])
    func `a login through a tunnel that ends on the host needs no admin range`(client: String) throws {
        #expect(try obstacle(client: client, admin: "") == nil)
    }

    @Test func `an endpoint that the host does not have is refused`() throws {
        var estate = try estate(admin: "")
        estate.hosts[0].endpoint = "10.0.0.2"
        func obstacle(own: String) -> Failure? {
            let facts = Facts(hostname: "box", interfaces: [.init(name: "eth1", addresses: [own])])
            return FirewallSystem.obstacle(for: estate.hosts[0], of: estate, facts: facts)
        }
        #expect(obstacle(own: "10.0.0.3")?.what == "no network interface has the address 10.0.0.2")
        #expect(obstacle(own: "10.0.0.2") == nil)
    }

    @Test func `both families reach every port of SSH`() throws {
        let rules = try rules(admin: #"198.51.100.7, "2001:db8:7::/56""#, otherSSHPorts: [2222])
        #expect(rules.contains("tcp dport { 22, 2222 } ip saddr @admin accept"))
        #expect(rules.contains("tcp dport { 22, 2222 } ip6 saddr 2001:db8:7::/56 accept"))
    }

    @Test func `a DHCP server's answers get in, but not a container's`() throws {
        #expect(try rules(admin: "").contains(#""br-*" } udp sport 67 udp dport 68 accept"#))
    }
}
