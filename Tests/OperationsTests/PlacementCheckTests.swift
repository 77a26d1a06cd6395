import Engines
@testable import Estate
import FoundationEssentials
import Planning
import Systems
import Testing

@testable import Operations

struct PlacementCheckTests {
    @Test(arguments: [
        (["node.labels.disk==SSD"], nil), (["node.labels.hand == yes", "node.role == manager"], nil),
        (["node.labels.none != x"], nil), (["node.hostname == b"], nil), (["node.hostname == vps.Example"], nil),
        (["node.labels.old == yes"], "`labels: { old: yes }`"), (["node.hostname == c"], "the hosts are a, b"),
        (["node.labels.disk == ssd", "node.hostname == a"], "one host meets them all"),
    ])
    func `a stack is refused unless one host meets all constraints of each service`(
        constraints: [String],
        next: String?
    ) throws {
        var service = Stack.Service(name: "web", image: "a", replicas: 1, configuration: "")
        service.constraints = constraints
        let hosts = [
            Host(name: "a", ssh: .local, address: ""),
            Host(name: "b", ssh: .local, address: "", labels: ["disk": "ssd"]),
        ]
        let design = Design(
            estate: Estate(name: "tern", hosts: hosts),
            stacks: [Stack(name: "site", text: "", services: [service])],
            certificates: Certificates(identity: "1", authority: "A", hosts: [:], uploads: "", watch: Secret(""))
        )
        let node =
            #"{"ID":"a","Description":{"Hostname":"VPS.example"},"Spec":{"Labels":{"hand":"yes","old":"yes","trivet.labels":"old"}}}"#
        let refusal = PlacementCheck.refusals(
            in: design,
            nodes: ["a": try JSONDecoder().decode(Docker.Node.self, from: Data(node.utf8))]
        )["site"]
        #expect(next.map { refusal?.next?.contains($0) == true } ?? (refusal == nil))
    }
}
