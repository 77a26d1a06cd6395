import FoundationEssentials
import Planning
import Testing

extension EndToEnd.Routing {
    @Test func `visits through all hosts appear in requests, metrics, the log search and the console`() async throws {
        let lab = try await Labs.shared.weather()
        let traffic = Traffic(lab: lab, root: try await lab.publicRoot())
        try await lab.waitForStatus(200, of: "https://\(Traffic.route)/", root: traffic.root)
        try await traffic.expectRequests()
        try await traffic.expectLogLines()
        try await traffic.expectMetrics()
        try await EndToEnd.Operating().browse(lab, "traffic", Traffic.route, traffic.mark)
    }
}

/// Visits that a random mark distinguishes from those of other tests.
private struct Traffic {
    struct Request: Decodable {
        var host: String
        var address: String
        var path: String
        var status: Int
    }

    struct Summary: Decodable {
        var route: String
        var requests: Int
        var serverErrors: Int
    }

    static let route = "almanac.weather.example"

    let lab: TestLab
    let root: String
    let mark = "visit\(Int.random(in: 1_000_000...9_999_999))"

    func expectRequests() async throws {
        for host in lab.hosts {
            let visit = try await lab.visit("https://\(Self.route)/\(mark)?word=unlisted", at: host.outside, root: root)
            try #require(visit.code == 200, "\(host.host): \(visit)")
        }
        let search: [String] = ["requests", Self.route, "--path", "/\(mark)"]
        let json: [String] = search + ["--format", "json"]
        var requests: [Request] = []
        try await eventually("each host lists its visit", within: .seconds(30)) {
            requests = try await lab.run(json).decoded(as: [Request].self)
            return requests.count >= lab.hosts.count
        } orSaying: {
            (try? await lab.trivet("requests", "--limit", "20").words) ?? ""
        }
        let hosts: [String] = requests.map(\.host)
        #expect(hosts == lab.names)
        for request in requests {
            #expect(request.address == "198.18.\(lab.number).0/24")
            #expect(request.path == "/\(mark)")
            #expect(request.status == 200)
        }
        try await lab.run(search).expect(0).says("GET \(Self.route)/\(mark)").doesNotSay("unlisted", lab.internet)
        let rows = try await lab.run(json + ["--summary"]).expect(0).decoded(as: [Summary].self)
        try #require(rows.count == 1)
        #expect(rows[0].route == Self.route)
        #expect(rows[0].requests == lab.hosts.count)
        #expect(rows[0].serverErrors == 0)
    }

    func expectLogLines() async throws {
        try await logOnSeveralHosts("\(mark)-early", options: [])
        // The timestamp has whole seconds.
        try await Task.sleep(for: .seconds(2))
        let since: [String] = ["--since", Date().ISO8601Format()]
        try await logOnSeveralHosts("\(mark)-late", options: since)
        let search: [String] = ["logs", "--grep", "\(mark)-(early|late)", "--tail", "1000"]
        try await lab.run(search).expect(0).says("\(mark)-early", "\(mark)-late")
        try await lab.run(search + since).expect(0).says("\(mark)-late").doesNotSay("\(mark)-early")
    }

    /// Keeps visiting, because Prometheus needs two different samples to see an increase.
    func expectMetrics() async throws {
        let counted = "increase(trivet_route_requests_total{route=\"\(Self.route)\",class=\"2xx\"}[2m])"
        let timed = "increase(trivet_route_seconds_count{route=\"\(Self.route)\"}[2m])"
        for increase in [counted, timed] {
            let query = "count by (route) (\(increase) > 0) == \(lab.hosts.count)"
            try await eventually("Prometheus has \(query)", within: .seconds(120), every: .seconds(2)) {
                for host in lab.names { _ = try await lab.ask(Self.route, edge: host) }
                return try await lab.trivet("metrics", query).output.contains("VALUE")
            } orSaying: {
                (try? await lab.trivet("metrics", increase).words) ?? ""
            }
        }
    }

    /// Visits all applications, which log the query, until the search finds the word on more than one host.
    private func logOnSeveralHosts(_ word: String, options: [String]) async throws {
        let search: [String] = ["logs", "--grep", word, "--format", "json"] + options
        var said = ""
        try await eventually("several hosts have logged \(word)", within: .seconds(60)) {
            for (name, _) in TestLab.pages { _ = try await lab.ask(name, path: "/?\(word)", edge: lab.names[0]) }
            let result = try await lab.run(search)
            said = result.words
            var hosts: Set<String> = []
            for line in result.lines {
                let entry = try JSONDecoder().decode(LogAnswer.self, from: Data(line.utf8))
                #expect(entry.text.contains(word))
                hosts.insert(entry.host)
            }
            return result.succeeded && hosts.count > 1
        } orSaying: {
            said
        }
    }
}
