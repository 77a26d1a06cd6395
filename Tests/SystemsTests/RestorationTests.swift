import EngineTypes
import Estate
import Planning
import Testing

@testable import Systems

@Suite struct `The services to which a rollback returns` {
    private func spec(
        _ name: String,
        _ version: String,
        routes: String? = nil,
        _ edit: (inout JSONValue) -> Void = { _ in }
    )
        -> JSONValue
    {
        var spec: JSONValue = ["Name": .string(name), "Mode": ["Replicated": ["Replicas": 2]]]
        spec["TaskTemplate"]["ContainerSpec"] = ["Image": .string("app:\(version)"), "Env": [.string("V=\(version)")]]
        spec["Labels"][Labels.configuration] = .string(version)
        if let routes { spec["Labels"][Labels.routes] = .string(routes) }
        let ports: [JSONValue] = RouteLabel.parse(routes ?? "").map {
            ["TargetPort": .integer(Int64($0.port)), "PublishMode": "host"]
        }
        if !ports.isEmpty { spec["EndpointSpec"]["Ports"] = .array(ports) }
        edit(&spec)
        return spec
    }

    private func restoration(_ old: [JSONValue], over now: [JSONValue], isUndo: Bool = false) -> Restoration {
        Restoration(to: ReleaseSpecs(old), over: ReleaseSpecs(now), isUndo: isUndo)
    }

    @Test func `changed and removed services come back, new ones go, and others and jobs stay`() {
        let job = spec("job", "2") { $0["Labels"][Labels.run] = "1" }
        let old = [spec("db", "1"), spec("gone", "1"), spec("web", "1", routes: "a.example:80")]
        let plan = restoration(
            old,
            over: [spec("db", "1"), job, spec("new", "2"), spec("web", "2", routes: "a.example:80")]
        )
        #expect(plan.specs == [old[1], old[2]])
        #expect(plan.removed == ["new"])
    }

    @Test func `a database server that runs well keeps its newer image`() {
        func stack(_ version: String) -> ReleaseSpecs {
            let database = spec("db", version) {
                $0["TaskTemplate"]["ContainerSpec"]["Image"] = .string("mariadb:\(version)")
            }
            return ReleaseSpecs([database, spec("web", version)])
        }
        var (kept, failed) = (stack("10"), stack("10"))
        #expect(kept.keepDatabases(of: stack("11"), serving: ["db", "web"]).count == 1)
        #expect(kept.images == ["app:10", "mariadb:11"])
        #expect(failed.keepDatabases(of: stack("11"), serving: ["web"]).isEmpty)
    }

    @Test func `a rollback to an image that listened on another port is refused`() {
        let old = spec("web", "1", routes: "a.example:80")
        let moved = restoration([old], over: [spec("web", "2", routes: "a.example:8080")])
        #expect(moved.refusal(of: "it")?.what.contains("led to port 80") == true)
        #expect(restoration([old], over: [spec("web", "1", routes: "a.example:8080")]).refusal(of: "it") == nil)
    }

    @Test(arguments: [true, false]) func `a route or a port that has been closed stays closed`(isUndo: Bool) throws {
        let old = spec("web", "1", routes: "a.example:80 admin.example:81") {
            $0["EndpointSpec"]["Ports"] = .array(
                $0["EndpointSpec"]["Ports"].items + [["TargetPort": 22, "PublishedPort": 2222]]
            )
        }
        let plan = restoration(
            [old, spec("gone", "1", routes: "gone.example:80")],
            over: [spec("web", "2", routes: "a.example:80")],
            isUndo: isUndo
        )
        #expect(plan.specs.map { $0["Labels"][Labels.routes] } == [.null, "a.example:80"])
        let web = try #require(plan.specs.last)
        #expect(web["EndpointSpec"]["Ports"].items.allSatisfy { $0["PublishedPort"] == .null })
        // A plan must not take it for the service of the old files, which has the other route.
        #expect(web["Labels"][Labels.configuration] == "restored 1")
    }

    @Test func `only the undoing of a failed release takes a route back to its earlier service`() {
        let old = [spec("web", "1", routes: "a.example:80")]
        let now = [spec("gate", "2", routes: "a.example:4180"), spec("web", "2")]
        #expect(restoration(old, over: now, isUndo: true).specs == old)
        #expect(restoration(old, over: now).refusal(of: "release 1")?.what.contains("now leads to gate") == true)
    }

    @Test func `a held stack stays stopped, also in a service that comes back`() {
        let held = spec("web", "2") { spec in
            spec["Labels"][Labels.paused] = "5"
            spec["Labels"][Labels.held] = ""
            spec["Mode"]["Replicated"]["Replicas"] = 0
        }
        for spec in restoration([spec("web", "1"), spec("worker", "1")], over: [held]).specs {
            #expect(spec["Mode"]["Replicated"]["Replicas"] == 0)
            #expect((spec["Labels"][Labels.paused], spec["Labels"][Labels.held]) == ("2", ""))
        }
        #expect(restoration([held], over: [spec("web", "3")]).specs.first?["Mode"]["Replicated"]["Replicas"] == 5)
    }

    @Test func `an override of the update settings leaves no trace`() {
        let own = spec("web", "1") { $0["UpdateConfig"] = ["Parallelism": 1, "Order": "start-first", "Delay": 5] }
        var spec = own
        UpdateOverride.hold(&spec, servedBy: ["a", "b"])
        #expect(spec["Labels"][Labels.provenTasks] == "a b")
        UpdateOverride.hurry(&spec)
        #expect(spec["UpdateConfig"]["Parallelism"] == 0 && spec["Labels"][Labels.provenTasks] == .null)
        #expect(ReleaseSpecs([spec]).specs == [own])
    }

    @Test func `visitors reach an unchecked task only if the route has no other`() {
        func table(_ tasks: [String]) -> RoutingTable {
            let upstreams = tasks.map { RoutingTable.Upstream(address: "a", port: 1, task: $0, node: "one") }
            return RoutingTable(routes: [
                .init(host: "a", stack: "s", service: "w", upstreams: upstreams, provenTasks: ["old"])
            ])
        }
        let held = table(["new", "old"]).preferringProvenTasks
        #expect(held.routes[0].upstreams.map(\.task) == ["old"])
        #expect(held.without(["old"]).preferringProvenTasks.routes[0].upstreams.map(\.task) == ["new"])
    }
}
