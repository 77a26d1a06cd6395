import Planning
import Synchronization
import Testing

@testable import Operations

struct RouteFollowerTests {
    /// A name that refuses for so many looks, and one of another stack that always does.
    private static func problems(refusing looks: Int) async -> (problems: [String], said: [String]) {
        let count = Mutex(0)
        let hosts = FakeHosts(
            ["a"],
            agent: { _ in
                let look = count.withLock { count in
                    count += 1
                    return count
                }
                let problem = look > looks ? "" : #","problem":"site_web on a refuses connections""#
                return #"[{"host":"site.example","service":"site_web","upstreams":1\#(problem)},"#
                    + #"{"host":"other.example","service":"other_web","upstreams":0,"problem":"no healthy task"}]"#
            }
        )
        let said = Mutex<[String]>([])
        let follower = RouteFollower(asking: "a", of: hosts, time: ExecutionTests.stopwatch())
        let problems = await follower.problems(at: ["site.example"]) { line in said.withLock { $0.append(line) } }
        return (problems, said.withLock { $0 })
    }

    @Test func `a program that needs a moment to listen is waited for`() async {
        let (problems, said) = await Self.problems(refusing: 4)
        #expect(problems.isEmpty)
        #expect(said == ["waiting for site.example to respond"])
    }

    @Test func `a service that keeps refusing connections is reported`() async {
        let (problems, _) = await Self.problems(refusing: .max)
        #expect(problems == ["site.example: site_web on a refuses connections"])
    }

    @Test func `routes that no agent has checked are reported`() async {
        let hosts = FakeHosts(["a"], agent: { _ in "" })
        let follower = RouteFollower(asking: "a", of: hosts, time: ExecutionTests.stopwatch())
        #expect(await follower.problems(at: ["site.example"]) { _ in }.joined().contains("the routes are unchecked"))
    }

    @Test func `there is no wait when all routes respond`() async {
        let (problems, said) = await Self.problems(refusing: 0)
        #expect(problems.isEmpty)
        #expect(said.isEmpty)
    }
}
