import EngineTypes
import Estate
import FoundationEssentials
import Testing

@Suite struct `The host of a Swarm node` {
    private func names(_ nodes: String..., among addresses: [String: String]) throws -> [String] {
        let listed = nodes.map { #"{"ID":"n","Description":{"Hostname":"merlin"},\#($0)}"# }.joined(separator: ",")
        let decoded = try JSONDecoder().decode([Docker.Node].self, from: Data("[\(listed)]".utf8))
        return Docker.Roster(addresses: addresses).identify(decoded).map(\.name)
    }

    @Test func `is found by its address, whatever its hostname`() throws {
        let found = try names(
            #""Status":{"Addr":"0.0.0.0"},"ManagerStatus":{"Addr":"10.0.0.1:2377"}"#,
            #""Status":{"Addr":"10.0.0.3"}"#,
            #""Status":{"Addr":"10.0.0.9"}"#,
            among: ["kestrel": "10.0.0.1", "merlin": "10.0.0.2", "osprey": "10.0.0.3"]
        )
        #expect(found == ["kestrel", "osprey", "merlin (10.0.0.9)"])
    }

    @Test(arguments: ["127.0.0.1", "10.0.0.1"])
    func `is the only host if it is the only node`(address: String) throws {
        #expect(try names(#""Status":{"Addr":"127.0.0.1"}"#, among: ["host1": address]) == ["host1"])
    }

    @Test func `can be named in a constraint, unless a server has that hostname`() throws {
        let constraints = ["node.hostname == kestrel", "node.hostname!=kestrel", "node.hostname == merlin"]
        var document = try StackDocument(
            "services: { web: { deploy: { placement: { constraints: [\(constraints.joined(separator: ", "))] } } } }"
        )
        document.translateConstraints(hostnames: ["Merlin", "vps"], hosts: ["kestrel", "merlin"])
        for expected in ["node.labels.trivet.host==kestrel", "node.labels.trivet.host!=kestrel", constraints[2]] {
            #expect(document.text.contains(expected))
        }
    }
}
