import Foundation
import Systems
import Testing

@testable import Agent
@testable import Engines

struct AnchorControllerTests {
    private func service(on networks: [String], mode: String = "Replicated", label: String = "trivet.estate") throws
        -> Docker.Service
    {
        let targets = networks.map { #"{"Target":"\#($0)"}"# }.joined(separator: ",")
        let text = #"""
            {"ID":"s","Spec":{"Name":"site_web","Labels":{"\#(label)":"home"},"Mode":{"\#(mode)":{}},
             "TaskTemplate":{"Networks":[\#(targets)]}}}
            """#
        return try JSONDecoder().decode(Docker.Service.self, from: Data(text.utf8))
    }

    @Test func `the anchor joins only the overlay networks of the estate's replicated services`() throws {
        let overlays = ["site", "shared", "global", "foreign", "unused"].map {
            Docker.Network(id: $0, subnets: ["10.0.1.0/24"])
        }
        let services = try [
            service(on: ["site", "shared"]), service(on: ["shared"]), service(on: ["host"]),
            service(on: ["global"], mode: "Global"), service(on: ["foreign"], label: "other"),
        ]
        #expect(AnchorController.networks(of: services, among: overlays) == ["site", "shared"])
    }

    @Test(arguments: [
        (["10.0.0.0/16"], true), (["10.0.1.0/24", "fd00::/64"], true), (["10.0.1.0/28"], false), ([""], false),
    ])
    func `the anchor does not join a network with few addresses`(subnets: [String], isHeld: Bool) throws {
        let held = try AnchorController.networks(
            of: [service(on: ["n"])],
            among: [Docker.Network(id: "n", subnets: subnets)]
        )
        #expect(held == (isHeld ? ["n"] : []))
    }

    @Test func `a pending or failed anchor task leaves the Swarm settled`() throws {
        let text = #"""
            [{"ID":"a","ServiceID":"anchor","DesiredState":"running","Status":{"State":"pending"}},
             {"ID":"b","ServiceID":"anchor","DesiredState":"shutdown","Status":{"State":"failed"}}]
            """#
        let tasks = try JSONDecoder().decode([Docker.Task].self, from: Data(text.utf8))
        let reading = SwarmReader.map(nodes: [], services: [], tasks: tasks, settings: WatcherTests.settings)
        #expect(reading.isSettled)
        #expect(reading.crashes.isEmpty)
    }
}
