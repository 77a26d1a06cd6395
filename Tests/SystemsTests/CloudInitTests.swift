import Estate
import Planning
import Systems
import Testing

@Suite struct CloudInitTests {
    private func blocks(template: String?) throws -> [TextBlock] {
        let estate = try #require(EstateReader.read("estate: tern\nhosts: { box: box }\n", file: "trivet.yaml").value)
        var design = Fixtures.design(estate)
        design.facts["box"]?.hostsTemplate = template
        return BaseSystem.resources(for: estate.hosts[0], in: design).compactMap { resource in
            if case .block(let block) = resource { block } else { nil }
        }
    }

    @Test func `the template of cloud-init gets the same names as the hosts file`() throws {
        let template = "/etc/cloud/templates/hosts.debian.tmpl"
        let blocks = try blocks(template: template)
        try #require(blocks.map(\.path) == ["/etc/hosts", template])
        #expect(blocks[1].text == blocks[0].text)
        #expect(blocks[1].text.contains(" registry.internal\n"))
    }

    @Test func `a host without cloud-init gets no template`() throws {
        #expect(try blocks(template: nil).map(\.path) == ["/etc/hosts"])
    }
}
