import Estate
import Planning
import Testing

@testable import Operations
@testable import Systems

struct ReloadCheckTests {
    @Test(arguments: [["chat.example"], ["chat.example", "new.example"], []])
    func `a plan warns about WebSockets only if it changes the routes of a serving edge`(names: [String]) {
        let served = RoutingTable.Route(host: "chat.example", stack: "site", service: "site_web", upstreams: [])
        let routes: [Route] = names.map { Route(hostName: $0, service: "web", port: 80) }
        let stacks = [StackSpec(name: "site", compose: "site.yaml", routes: routes)]
        let id = ResourceID(kind: Stack.kind, name: "site")
        let step = Plan.Step(
            host: nil,
            system: StacksSystem.name,
            resource: id,
            change: Change(.change, "update"),
            stage: 0
        )
        let changesRoutes = names.count != 1
        #expect(ReloadCheck.reloads(RoutingTable(routes: [served]), by: [step], stacks: stacks) == changesRoutes)
        #expect(!ReloadCheck.reloads(RoutingTable(), by: [step], stacks: stacks))
    }
}
