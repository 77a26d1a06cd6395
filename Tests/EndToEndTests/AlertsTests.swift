import FoundationEssentials
import Hosts
import Planning
import Systems
import Testing

/// A message on the phone before the users notice.
extension EndToEnd.Alerts {
    /// What nobody has seen answered is not on a dashboard. Certificates and pages have none here: hosts of a lab do not know their names.
    @Test func `each panel of the dashboards has something to show`() async throws {
        let lab = try await Labs.shared.weather()
        let place = "/etc/trivet/monitoring"
        let login = "--cacert \(place)/ca.pem --cert \(place)/tls.pem --key \(place)/tls.key"
        let address = "https://\(try lab.host("kestrel").private):9090/api/v1/query"
        for panel in Dashboards.common.flatMap(\.panels) where !panel.query.contains("probe_") {
            let query = panel.query.replacing("$__rate_interval", with: "5m").replacing("$host", with: "kestrel")
            // The first rates need two looks.
            try await eventually("`\(panel.title)` has an answer", within: .seconds(120), every: .seconds(5)) {
                let answer = try await lab.on(
                    "kestrel",
                    "curl -sS \(login) --data-urlencode query@- \(address)",
                    input: query
                )
                return answer.output.contains(#""value":["#)
            }
        }
    }

    /// An estate whose alerts come to Telegram's stand-in.
    private func telling(_ body: (TestLab, Phone) async throws -> Void) async throws {
        let lab = try await Labs.shared.weather()
        let phone = try await Phone.start(beside: lab)
        do {
            try await lab.restoring {
                let job = "  - { name: nightly import, heartbeat: 25h }\n"
                let watched = try lab.read("trivet.yaml").replacing("within: 10m }\n", with: "within: 1m }\n\(job)")
                try lab.write("trivet.yaml", watched + phone.settings)
                try await lab.trivet("secret", "set", "telegram", input: Phone.token).expect(0)
                try await lab.trivet("secret", "set", "dead-man", input: "http://\(phone.address):8081/ping").expect(0)
                async let chat = lab.trivet("alerts", "chat", "--api", "http://\(phone.address):8081")
                try await phone.isWritten(by: "Mildred")
                try await chat.expect(0).says("55", "Mildred", "chat: 55, token: !secret telegram")
                async let json = lab.trivet(
                    "alerts",
                    "chat",
                    "--api",
                    "http://\(phone.address):8081",
                    "--secret",
                    "telegram",
                    "--format",
                    "json"
                )
                try await phone.isWritten(by: "operator")
                try await json.expect(0).says("55")
                try await lab.trivet("apply", "--yes", timeout: 300).expect(0)
                try await body(lab, phone)
            }
        } catch {
            try? await phone.stop()
            throw error
        }
        try await phone.stop()
    }

    @Test func `a test alert reaches the phone`() async throws {
        try await telling { lab, phone in
            try await eventually("Alertmanager answers", within: .seconds(30)) {
                try await lab.trivet("alerts", "test").succeeded
            }
            try await phone.gets("this is a test", within: .seconds(30))
        }
    }

    @Test func `a host that loses power causes exactly one notification`() async throws {
        try await telling { lab, phone in
            try await lab.trivet("plan", "--exit-code").expect(0).says("Nothing to do")
            try await eventually("Alertmanager answers", within: .seconds(30)) {
                try await lab.trivet("alerts", "test").succeeded
            }
            try await phone.gets("this is a test", within: .seconds(30))
            try await lab.trivet("alerts", "silence", "osprey", "--for", "1h", "--reason", "a new disk").expect(0)
            #expect(try await lab.trivet("alerts").words.contains("a new disk"))
            try await lab.trivet("alerts", "unsilence", "osprey").expect(0)
            #expect(try await !lab.trivet("alerts").words.contains("a new disk"))
            try await Self.flood(lab)
            // It has a Prometheus and an Alertmanager.
            try await lab.lab("kill", "kestrel")
            try await phone.gets("and 42 more", within: .seconds(45))
            try await phone.gets("🔴 <b>kestrel does not respond</b>", within: .seconds(150))
            try await lab.trivet("alerts").expect(1).says("kestrel does not respond", "trivet status")
            let told = try await phone.messages().filter { $0.contains("kestrel") && !$0.contains("the clock") }
            #expect(told.count == 1, "\(told)")
        }
    }

    @Test func `a failed job and stale data raise alerts, and their resolution is reported too`() async throws {
        try await telling { lab, phone in
            try await Self.fail(lab, "nightly import")
            // Nothing feeds the station any more.
            try await lab.on("merlin", "docker service scale --detach site_feeder=0").expect(0)
            try await lab.lab("kill", "kestrel")
            try await phone.gets("🔴 <b>kestrel does not respond</b>", within: .seconds(150))
            try await phone.gets("nightly import failed with exit code 3", within: .seconds(180))
            try await phone.gets("readings has not changed for", within: .seconds(240))
            try await lab.on("merlin", "docker service scale --detach site_feeder=1").expect(0)
            try await lab.lab("start", "kestrel")
            try await phone.gets(": kestrel does not respond", within: .seconds(240))
            let told = try await phone.messages().filter { $0.contains("kestrel") && !$0.contains("the clock") }
            #expect(told.count == 2, "\(told)")
        }
    }

    @Test func `the external heartbeat stops while all hosts are off, and resumes afterwards`() async throws {
        try await telling { lab, phone in
            try await eventually("three pings came", within: .seconds(240)) { try await phone.pings().count > 2 }
            let gaps = try await phone.pings()
            #expect(zip(gaps, gaps.dropFirst()).allSatisfy { $1 - $0 < 100 }, "\(gaps)")
            for host in lab.names { try await lab.lab("kill", host) }
            try await eventually("it has missed them for five minutes", within: .seconds(360)) {
                try await phone.pings().last.map { Date().timeIntervalSince1970 - $0 > 300 } ?? false
            }
            let before = try await phone.pings().count
            try await lab.lab("start", "--all")
            try await eventually("it hears them", within: .seconds(300)) { try await phone.pings().count > before }
        }
    }

    /// A job in a container reports, at the address that its operator was shown.
    private static func fail(_ lab: TestLab, _ name: String) async throws {
        struct Report: Decodable {
            struct Watch: Decodable {
                var name: String
                var address: String?
            }
            var watches: [Watch]
        }
        let report = try await lab.trivet("alerts", "list", "--format", "json").decoded(as: Report.self)
        let address = try #require(report.watches.first { $0.name == name }?.address)
        let host = try #require(try await lab.places(of: "site_web").first)
        let call = "php -r 'readfile(\"\(address)/3\");'"
        let inside = "docker exec $(docker ps -q --filter name=site_web | head -n 1) \(call)"
        try await eventually("the job's report is taken", within: .seconds(20)) {
            try await lab.on(host, inside).output == "ok\n"
        }
        let stranger = inside.replacing("/heartbeat/", with: "/heartbeat/0")
        #expect(try await lab.on(host, stranger).output != "ok\n")
    }

    /// Many alerts at once, with long texts and signs of HTML: Telegram refuses a message that breaks within a tag, for ever.
    private static func flood(_ lab: TestLab) async throws {
        let summary = String(repeating: "<b> & 😀 ", count: 500)
        let alerts = (1...50).map {
            #"{"labels":{"alertname":"Flood","severity":"critical","n":"\#($0)"},"annotations":{"summary":"\#(summary)","next":"<b>"}}"#
        }
        let place = "/etc/trivet/monitoring"
        let login =
            "--cacert \(place)/ca.pem --cert \(place)/tls.pem --key \(place)/tls.key -H 'Content-Type: application/json'"
        // To all of them, as Prometheus does: the first sends at once, the others wait for it.
        let alertmanagers = lab.hosts.map { "https://\($0.private):9093/api/v2/alerts" }.joined(separator: " ")
        let command = "curl -sSf \(login) -d @- \(alertmanagers)"
        try await lab.on("merlin", command, input: "[\(alerts.joined(separator: ","))]").expect(0)
    }
}

/// Telegram's stand-in beside a lab, `Tests/Doubles/telegram`.
struct Phone {
    private struct Message: Decodable { var text: String }

    static let token = "123456:abc-DEF_ghi"
    private static let program = "\(UnderTest.project)/Tests/Doubles/telegram/telegram"
    let address: String
    private var process: BackgroundProcess { BackgroundProcess(name: "telegram-\(address)") }

    static func start(beside lab: TestLab) async throws -> Phone {
        let phone = Phone(address: lab.internet)
        try await phone.process.start([program, lab.internet, "8081"])
        try await eventually("Telegram's stand-in answers", within: .seconds(10)) {
            (try? await phone.messages()) != nil
        }
        return phone
    }

    func stop() async throws { try await process.stop() }

    var settings: String {
        """

        notify:
          telegram: { chat: -1001234567890, token: !secret telegram, api: "http://\(address):8081" }
          dead_man: !secret dead-man

        """
    }

    func isWritten(by name: String) async throws {
        try await Shell.check(
            Command("curl", ["-sSf", "-m", "5", "http://\(address):8081/control/write?name=\(name)"])
        )
    }

    /// When the address outside was asked.
    func pings() async throws -> [Double] {
        let result = try await Shell.check(
            Command("curl", ["-sSf", "-m", "5", "http://\(address):8081/control/pings"])
        )
        return try JSONDecoder().decode([Double].self, from: Data(result.output.utf8))
    }

    func messages() async throws -> [String] {
        let result = try await Shell.check(Command("curl", ["-sSf", "-m", "5", "http://\(address):8081/control"]))
        return try JSONDecoder().decode([Message].self, from: Data(result.output.utf8)).map(\.text)
    }

    func gets(_ words: String, within limit: Duration) async throws {
        try await eventually("a message says \(words)", within: limit, every: .seconds(1)) {
            try await messages().contains { $0.contains(words) }
        } orSaying: {
            (try? await messages().joined(separator: "\n")) ?? ""
        }
    }
}
