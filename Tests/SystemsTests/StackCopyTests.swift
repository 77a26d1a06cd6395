import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Platform
import Testing

@testable import Systems

private func decoded<Value: Decodable>(_ text: String) throws -> Value {
    try JSONDecoder().decode(Value.self, from: Data(text.utf8))
}

private func shopCopy() -> StackCopy {
    var copy = StackCopy(of: "shop", for: .copy, on: "a", at: Date(timeIntervalSince1970: 1000))
    copy.databases = StackDatabases([BackupItem(.database, "shop")], accounts: [], address: "10.77.255.1")
    copy.sites = [StackCopy.Site(route: "shop.example", service: "shop_web", port: 80)]
    copy.liveNames = ["api.example", "*.users.example"]
    copy.isSecure = true
    return copy
}

@Suite struct CopyServicesTests {
    @Test func `a service's copy has no route, port, outside network, privilege or live data`() throws {
        let model: JSONValue = try decoded(
            """
            {"Name": "shop_web", "Labels": {"trivet.routes": "a.example", "com.docker.stack.namespace": "shop"},
             "EndpointSpec": {"Ports": [{}]},
             "TaskTemplate": {"Networks": [{"Target": "host", "Aliases": ["web"]}], "LogDriver": {"Name": "syslog"},
               "ContainerSpec": {"CapabilityAdd": ["CAP_SYS_ADMIN", "CAP_CHOWN", "ALL"],
               "Labels": {"com.docker.stack.namespace": "shop"}, "Mounts": [
               {"Type": "volume", "Source": "shop_files", "Target": "/a"},
               {"Type": "volume", "Source": "other", "Target": "/b"},
               {"Type": "bind", "Source": "/srv/x", "Target": "/c"},
               {"Type": "bind", "Source": "/var/run/docker.sock", "Target": "/d"}]}}}
            """
        )
        let spec = CopyServices(shopCopy(), node: "n").spec(like: model, places: ["shop_files": "/1", "/srv/x": "/2"])
        let container = spec["TaskTemplate"]["ContainerSpec"]
        #expect(spec["Name"] == "shop-copy_web")
        #expect(container["Mounts"].items.map { $0["Source"].text } == ["/1", nil, "/2"])
        #expect(container["CapabilityAdd"] == ["CAP_CHOWN"])
        #expect(spec["TaskTemplate"]["Networks"] == [["Target": "trivet-shop-copy", "Aliases": ["web", "shop_web"]]])
        let absent = [spec["Labels"][Labels.routes], spec["Labels"][Labels.stack], container["Labels"][Labels.stack]]
        #expect(
            (absent + [spec["EndpointSpec"]["Ports"], spec["TaskTemplate"]["LogDriver"]]).allSatisfy { $0 == .null }
        )
    }

    @Test func `each copy's network is internal, contains the databases' address, and assigns other addresses`() {
        var networks: [JSONValue] = []
        while let next = CopyServices(shopCopy(), node: "n").network(beside: networks) { networks.append(next) }
        let ranges: [String] = networks.compactMap { $0["IPAM"]["Config"].items.first?["IPRange"].text }
        #expect(
            networks.allSatisfy {
                $0["Internal"] == true && $0["IPAM"]["Config"].items.first?["Subnet"] == "10.77.252.0/22"
            }
        )
        #expect(Set(ranges).count == 15)
        #expect(!ranges.contains("10.77.255.0/26"))
    }

    @Test func `a copy is abandoned after its day or without its host, and a live service never is`() throws {
        let labels = try CopyServices(shopCopy(), node: "n").gateway(running: "/t")["Labels"].members.compactMapValues(
            \.text
        )
        #expect(!CopyServices.isAbandoned(labels: labels, now: 87_000, readyHosts: ["a"]))
        #expect(CopyServices.isAbandoned(labels: labels, now: 87_401, readyHosts: ["a"]))
        #expect(CopyServices.isAbandoned(labels: labels, now: 2000, readyHosts: ["b"]))
        #expect(!CopyServices.isAbandoned(labels: [Labels.stack: "shop"], now: 2000, readyHosts: []))
    }
}

@Suite struct CopyLinksTests {
    private let links = CopyLinks(shopCopy())
    private let suffix = shopCopy().suffix

    @Test(arguments: [
        ("<a href=\"https://shop.example/a\">", "<a href=\"http://shop.example~:81/a\">"),
        ("HTTP://Shop.Example:443?a", "HTTP://shop.example~:81?a"),
        (#"{"url":"https:\/\/api.example\/v1"}"#, #"{"url":"http:\/\/api.example~:81\/v1"}"#),
        ("?next=https%3A%2F%2Fshop.example%2F", "?next=http%3A%2F%2Fshop.example~%3A81%2F"),
        ("wss://ann.users.example //shop.example", "ws://ann.users.example~:81 //shop.example~:81"),
        (#"https:\u002F\u002Fshop.example"#, #"http:\u002F\u002Fshop.example~:81"#),
        ("https:&#x2F;&#x2F;shop.example", "http:&#x2F;&#x2F;shop.example~:81"),
        ("host = 'shop.example'", "host = 'shop.example~:81'"),
    ])
    func `every spelling of a live address leads to the copy`(page: String, expected: String) {
        let rewritten = links.outward(page, port: 81)
        #expect(rewritten == expected.replacing("~", with: suffix))
        #expect(links.outward(rewritten, port: 81) == rewritten)
    }

    @Test(arguments: [
        "https://shop.example.org/", "ann@shop.example", "https://myshop.example", "'shop.example is", "//", "ü\"",
    ])
    func `other names and text stay as they are`(page: String) { #expect(links.outward(page, port: 81) == page) }

    @Test func `only an address with the copy's secret stands for a site`() {
        #expect(links.liveName(ofHost: "shop.example\(suffix):81") == "shop.example")
        #expect(links.liveName(ofHost: "shop.example.localhost:81") == nil)
        #expect(links.inward("http://shop.example\(suffix):81/a?b") == "https://shop.example/a?b")
        #expect(CopyLinks.withoutDomain("domain=1; Domain=shop.example; Secure") == "domain=1; Secure")
    }
}

@Suite struct CopyStartupTests {
    private static func tasks(_ states: String...) throws -> [String: [Docker.Task]] {
        let all = states.enumerated().map {
            #"{"ID": "\#($0)", "DesiredState": "running", "Status": {"State": "\#($1)", "ContainerStatus": {"ExitCode": 3}}}"#
        }
        return ["shop_web": try decoded("[\(all.joined(separator: ","))]")]
    }

    private static func page(_ status: Int?) -> [CopyStartup.Page] {
        [.init(route: "shop.example", service: "shop_web", status: status)]
    }

    @Test func `a silent application gets time for its migration, and works once its page responds`() throws {
        var startup = CopyStartup(hasDependencies: false)
        #expect(
            startup.judge(tasks: try Self.tasks("running"), pages: Self.page(nil), elapsed: .seconds(900))
                == .waiting("shop.example does not respond")
        )
        #expect(
            startup.judge(tasks: try Self.tasks("running"), pages: Self.page(200), elapsed: .seconds(901)) == .works
        )
    }

    @Test func `a worker must keep one task for a while, although the pages respond`() throws {
        var startup = CopyStartup(hasDependencies: true)
        func judge(_ worker: [String: [Docker.Task]], at seconds: Int) throws -> CopyStartup.Verdict {
            var tasks = try Self.tasks("running")
            tasks["shop_worker"] = worker["shop_web"]
            return startup.judge(tasks: tasks, pages: Self.page(200), elapsed: .seconds(seconds))
        }
        #expect(try judge(Self.tasks("running"), at: 1) != .works)
        #expect(try judge(Self.tasks("complete", "running"), at: 12) != .works)
        #expect(try judge(Self.tasks("complete", "running"), at: 22) == .works)
    }

    @Test func `a lasting server error fails the start`() throws {
        var startup = CopyStartup(hasDependencies: false)
        #expect(startup.judge(tasks: try Self.tasks("running"), pages: Self.page(500), elapsed: .seconds(30)) != .works)
        #expect(
            startup.judge(tasks: try Self.tasks("running"), pages: Self.page(500), elapsed: .seconds(41))
                == .failed("shop.example responds with 500", service: "shop_web")
        )
    }

    @Test(arguments: [(false, true), (true, false)])
    func `three early crashes count only if no other service can be their cause`(hasDependencies: Bool, fails: Bool)
        throws
    {
        var startup = CopyStartup(hasDependencies: hasDependencies)
        let verdict = startup.judge(
            tasks: try Self.tasks("failed", "failed", "failed"),
            pages: [],
            elapsed: .seconds(9)
        )
        #expect((verdict == .failed("shop_web does not start: exit code 3", service: "shop_web")) == fails)
    }
}

@Suite struct CopyPlannerTests {
    private static func service(_ name: String, _ image: String, mounts: String = "") throws -> Docker.Service {
        try decoded(
            """
            {"ID": "\(name)", "Spec": {"Name": "shop_\(name)", "Labels": {"\(Labels.stack)": "shop"}, "Mode": {"Replicated": {}},
              "TaskTemplate": {"ContainerSpec": {"Image": "\(image)", "Mounts": [\(mounts)]}}}}
            """
        )
    }

    private func plan(images: [String] = [], free: [Int] = [4000, 2000], hasCeph: Bool = true) throws -> StackCopy {
        let volume = #"{"Type": "volume", "Source": "shop_data", "Target": "/d"}"#
        let services = [
            try Self.service("web", "redmine:5", mounts: volume), try Self.service("queue", "redmine:5"),
            try Self.service("cache", "redis:7"),
        ]
        var container = ContainerStatus(
            host: "a",
            stack: "shop",
            service: "web",
            id: "1",
            name: "w",
            image: "",
            state: .running
        )
        container.memory = 800 << 20
        let hosts = zip(["a", "b"], free).map { name, megabytes in
            var host = HostStatus(name: name, address: "", answered: true, swarm: .init(role: .manager))
            host.memory = Amount(used: 0, total: megabytes << 20)
            return host
        }
        var request = CopyRequest(stack: "shop", who: "ann")
        request.images = images
        return try CopyPlanner(request, services: services, containers: [container], hosts: hosts, hasCeph: hasCeph)
            .copy(for: .copy, routes: RoutingTable(), now: Date())
    }

    @Test func `a copy avoids the stack's host, unless only that has the files or the memory`() throws {
        #expect(try plan().host == "b")
        #expect(try plan(hasCeph: false).host == "a")
        #expect(try plan(free: [4000, 1100]).host == "a")
    }

    @Test func `a copy that fits on no host is refused with the figures`() {
        let failure = #expect(throws: Failure.self) { try plan(free: [900, 1100]) }
        #expect(failure?.words?.contains("a has 900 MiB of free memory") == true)
    }

    @Test func `an image replaces all of its repository, and one of another needs a service`() throws {
        #expect(try plan(images: ["redmine:6"]).images == ["shop_web": "redmine:6", "shop_queue": "redmine:6"])
        #expect(try plan(images: ["cache=valkey:8"]).images == ["shop_cache": "valkey:8"])
        let failure = #expect(throws: Failure.self) { try plan(images: ["valkey:8", "db=a:1", "web=a b"]) }
        #expect(failure?.what.split(separator: ";").count == 3)
    }
}
