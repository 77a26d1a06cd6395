import Engines
@testable import Estate
import FoundationEssentials
import Planning
import Testing

@testable import Hosts

struct StackOutputTests {
    private func deployed(
        _ text: String,
        images: [String: String] = [:],
        over running: [Stack.Observed.Service] = [],
        docker: String = "26"
    ) -> String? {
        let feeder = Stack.Service(name: "feeder", image: "feeder", replicas: 2, configuration: "c")
        let stack = Stack(name: "s", text: SealedText(text), services: [feeder])
        return (try? stack.document(images: images, over: running, forDocker: docker)).map {
            String($0.text.dropLast())
        }
    }

    @Test func `images that Docker did not find in their registry are named once`() {
        let said = """
            Updating service almanac_app (id: q1)
            image registry.internal:5000/weather/almanac:99 could not be accessed on a registry to record
            its digest. Each node will access registry.internal:5000/weather/almanac:99 independently,
            possibly leading to different nodes running different
            versions of the image.

            """
        #expect(Stack.imagesNotFound(in: said + said) == ["registry.internal:5000/weather/almanac:99"])
        #expect(Stack.imagesNotFound(in: "Updating service site_web (id: q2)\n") == [])
    }

    @Test(arguments: [("26.1.5+dfsg1\n", true), ("25.0.0", true), ("20.10.24+dfsg1\n", false), ("", true)])
    func `keys that an older Docker does not support are removed from the stack`(version: String, knows: Bool) {
        let text = """
            version: "3.12"
            services:
              web:
                healthcheck:
                  start_interval: "500ms"
                  start_period: 10s
            """
        let expected = """
            version: "3.9"
            services:
              web:
                healthcheck:
                  start_period: 10s
            """
        #expect(deployed(text, docker: version) == (knows ? text : expected))
    }

    @Test func `each service is deployed with the image from the plan`() {
        let text = """
            version: "3.12"
            services:
              web:
                image: "registry.internal:5000/site:1"
                command:
                  - "image: $$x"
              "2":
                image: redis
            networks:
              web:
                driver: overlay
            """
        let images = ["web": "registry.internal:5000/site:1@sha256:a"]
        let expected = text.replacing("site:1", with: "site:1@sha256:a")
        #expect(deployed(text, images: images) == expected)
        #expect(deployed(text, images: ["2": "redis@sha256:b"]) == text.replacing("redis", with: "\"redis@sha256:b\""))
        #expect(deployed(text, images: [:]) == text)
    }

    @Test(arguments: [HoldReason.rollback, .replacement])
    func `a deployment starts a service that an interrupted replacement has stopped, but leaves a rollback's stopped`(
        reason: HoldReason
    ) throws {
        let json = """
            {"ID": "1", "Version": {"Index": 1}, "Spec": {"Name": "site_web", "Mode": {"Replicated": {"Replicas": 0}},
             "Labels": {"trivet.paused": "2", "trivet.undoing": "\(reason.rawValue)"}}}
            """
        let service = try JSONDecoder().decode(Docker.Service.self, from: Data(json.utf8)).observed(in: "site")
        #expect(service.isPaused == (reason == .rollback))
        #expect(service.replicas == (reason == .rollback ? 2 : 0))
    }

    @Test func `a paused service is deployed without a task, and remembers how many it had`() {
        let text = """
            version: "3.12"
            services:
              web:
                image: site
                deploy:
                  labels:
                    trivet.estate: tern
                  replicas: 2
              feeder:
                image: feeder
                deploy:
                  labels:
                    trivet.estate: tern
                  replicas: 2
            """
        let feeder = """
                image: feeder
                deploy:
                  labels:
                    trivet.estate: tern
                    trivet.paused: "2"
                  replicas: 0
            """
        let end = text.firstRange(of: "    image: feeder").map { text[..<$0.lowerBound] } ?? ""
        let paused = Stack.Observed.Service(name: "feeder", image: "", replicas: 2, configuration: "", isPaused: true)
        #expect(deployed(text, over: [paused]) == end + feeder)
    }

    @Test func `the ports of a service are those that Swarm gives its tasks`() throws {
        let service = try JSONDecoder().decode(
            Docker.Service.self,
            from: Data(
                #"""
                {"ID":"s1","Spec":{"Name":"hello_web"},"Endpoint":{"Ports":[
                  {"Protocol":"tcp","TargetPort":8000,"PublishedPort":8081,"PublishMode":"host"},
                  {"Protocol":"tcp","TargetPort":80,"PublishMode":"host"}]}}
                """#.utf8
            )
        )
        #expect(Stack.ports(service.endpoint?.ports ?? []) == ["8000/tcp": 8081, "80/tcp": 0])
    }

    @Test func `separate commands remove a fixed port and publish a dynamic one`() {
        let stack = Stack(name: "hello", text: "", attachments: [], services: [])
        let update = "service update --quiet --detach"
        let port = "target=8000,protocol=tcp,mode=host hello_web"
        #expect(
            [stack.withdrawal(of: ["8000/tcp"], from: "web"), stack.publication(of: ["8000/tcp"], by: "web")].map {
                $0.arguments.joined(separator: " ")
            } == ["\(update) --force --publish-rm \(port)", "\(update) --publish-add \(port)"]
        )
    }

    @Test func `every health check that may run gets raised retries`() throws {
        let text = """
            services:
              own: { healthcheck: { test: "true", retries: 5 } }
              image: { image: a }
              disabled: { healthcheck: { disable: true } }
              none: { healthcheck: { test: [NONE] } }
              kept: { image: a }
            """
        var document = try StackDocument(text)
        document.raiseHealthRetries(except: ["kept"])
        let lines = document.text.split(separator: "\n").filter { $0.contains("retries") }
        #expect(lines.map { String($0.suffix(10)) } == ["1000000005", "1000000000"])
        #expect([1_000_000_005, 5].map { HealthRetries.written(in: $0) } == [5, nil])
    }

    @Test func `a service that a deployment leaves as it is keeps the timeout of its health check`() {
        let text = """
            services:
              web:
                image: site
                healthcheck:
                  test: "true"
                  timeout: "10s"
              feeder:
                image: feeder
                healthcheck:
                  timeout: "10s"
            """
        func running(_ name: String) -> Stack.Observed.Service {
            .init(name: name, image: "\(name)@sha256:a", replicas: 1, configuration: "c", healthTimeout: 2_000_000_000)
        }
        #expect(deployed(text, images: ["feeder": "feeder"], over: [running("web"), running("feeder")]) == text)
        let end = text.firstRange(of: "  feeder:").map { text[..<$0.lowerBound] } ?? ""
        let feeder = """
              feeder:
                image: feeder
                healthcheck:
                  timeout: "2000000000ns"
            """
        #expect(deployed(text, over: [running("feeder")]) == end + feeder)
    }

    @Test
    func `a service that a deployment leaves as it is keeps its restarts, and one that has ended is not rolled back`() {
        let text = """
            services:
              feeder:
                deploy:
                  labels: { trivet.ended: "" }
                  restart_policy: { condition: on-failure }
                  update_config: { failure_action: rollback }
            """
        var there = Stack.Observed.Service(name: "feeder", image: "feeder", replicas: 1, configuration: "c")
        there.restart = "any"
        let kept = deployed(text, over: [there]) ?? ""
        #expect(kept.contains("condition: any"))
        #expect(kept.contains("rollback"))
        #expect(!kept.contains("trivet.ended"))
        (there.configuration, there.ended, there.runningTasks) = ("old", "t1", 0)
        let changed = deployed(text, over: [there]) ?? ""
        #expect(["on-failure", "trivet.ended: t1", "failure_action: continue"].allSatisfy(changed.contains))
    }

    @Test func `a deployed migration does not start to loop when the default becomes to restart it`() {
        func restarts(_ deploy: String, configuration: String, ended: String) -> Bool {
            var there = Stack.Observed.Service(
                name: "feeder",
                image: "feeder",
                replicas: 1,
                configuration: configuration
            )
            there.restart = "on-failure"
            there.ended = ended
            let text = deployed("services: { feeder: { deploy: { \(deploy) } } }", over: [there]) ?? ""
            return !text.contains("on-failure")
        }
        #expect(!restarts("replicas: 1", configuration: "c", ended: ""))
        #expect(!restarts("replicas: 1", configuration: "old", ended: "t1"))
        #expect(restarts("replicas: 1", configuration: "old", ended: ""))
        #expect(restarts("replicas: 2", configuration: "old", ended: "t1"))
        #expect(restarts("restart_policy: { condition: any }", configuration: "old", ended: "t1"))
    }

    @Test func `a stack that comes back at once waits for its new network`() {
        let stack = Stack(name: "trial", text: "", attachments: [], services: [])
        func lacks(_ errors: String, status: Int32 = 1) -> Bool {
            stack.lacksNetwork(CommandResult(status: status, output: "", errors: errors))
        }
        let refused = "failed to create service trial_app: Error response from daemon: network trial_default not found"
        #expect(lacks(refused))
        #expect(!lacks(refused, status: 0))
        #expect(!lacks("network proxy declared as external, but could not be found"))
    }

    @Test func `a registry's login is read from Docker's settings`() {
        let token = Data("ann:a:b".utf8).base64EncodedString()
        let logins = Stack.logins(#"{"auths":{"r.example":{"auth":"\#(token)"}}}"#)
        #expect(logins["r.example"]?.user == "ann")
        #expect(logins["r.example"]?.password == "a:b")
        #expect(Stack.logins("{}").isEmpty)
    }
}
