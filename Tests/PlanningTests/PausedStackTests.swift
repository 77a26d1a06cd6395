@testable import Estate
import Planning
import Testing

struct PausedStackTests {
    private func details(isPaused: Bool, state: String, hasJob: Bool = false) -> [String] {
        let web = Stack.Service(name: "web", image: "shop:1", replicas: 2, configuration: "a")
        var job = Stack.Service(name: "migrate", image: "shop:1", replicas: 1, configuration: "b")
        job.isJob = true
        var stack = Stack(name: "shop", text: "", services: hasJob ? [job, web] : [web])
        stack.isPausedInFile = isPaused
        var deployed = Stack.Observed.Service(name: "web", image: "shop:1", replicas: 2, configuration: "a")
        deployed.isPaused = state != "running"
        deployed.isPausedByFile = state == "file" || state == "rollback"
        if state == "rollback" {
            deployed.hold = DataHold(swaps: [.rollback(of: "shop_web", items: [], stacks: [])])
        }
        return stack.deployment(over: Stack.Observed(services: [deployed]))?.details ?? []
    }

    @Test(arguments: [
        (true, "running", "web: pause"), (true, "file", ""), (true, "command", ""),
        (false, "file", "web: resume"), (false, "command", ""), (false, "rollback", ""),
    ])
    func `the estate file resumes only the services that it paused`(isPaused: Bool, state: String, plan: String) {
        #expect(details(isPaused: isPaused, state: state).joined() == plan)
    }

    @Test func `a job waits until its stack is resumed, and is no pending change meanwhile`() {
        #expect(details(isPaused: true, state: "file", hasJob: true).isEmpty)
        #expect(details(isPaused: false, state: "file", hasJob: true).contains("migrate: runs once"))
    }

    @Test(arguments: [true, false])
    func `the plan calls an adopted stack's new service paused only before the move`(hasMoved: Bool) {
        let services = ["queue", "web"].map {
            Stack.Service(name: $0, image: "shop:1", replicas: 1, configuration: "a")
        }
        var stack = Stack(name: "shop", text: "", services: services)
        stack.beginsPaused = true
        var deployed = Stack.Observed.Service(name: "web", image: "shop:1", replicas: 1, configuration: "a")
        deployed.isPaused = !hasMoved
        let plan: [String] = stack.deployment(over: Stack.Observed(services: [deployed]))?.details ?? []
        #expect(plan.contains("new services are paused until `trivet move shop`") != hasMoved)
    }
}
