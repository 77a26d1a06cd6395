import FoundationEssentials
import Hosts
import Planning
import Testing

/// The console as people open it, in a browser.
extension EndToEnd.Operating {
    func browse(_ lab: TestLab, _ verb: String, _ arguments: String...) async throws {
        let ended = try await lab.during(
            "console",
            "--port",
            "9790",
            body: { running in
                try await running.waits(for: "/enter#")
                let link = running.words.split(separator: "\n").last { $0.hasPrefix("open ") }.map {
                    String($0.dropFirst(5))
                }
                let words = [verb, try #require(link)] + arguments
                try await Self.browser(words, environment: ["CONSOLE_PID": running.processID])
                try await running.send("TERM")
            }
        )
        #expect(ended.status == 143)
    }

    static func browser(_ words: [String], environment: [String: String] = [:]) async throws {
        let result = try await Shell.run(
            Command("\(UnderTest.project)/scripts/helpers/browser", words, environment: environment, timeout: 600)
        )
        #expect(result.succeeded, "\(result.output)\(result.errors.suffix(3000))")
    }

    @Test func `the console is accessible, also on a phone, in dark mode and without JavaScript`()
        async throws
    {
        try await browse(try await Labs.shared.weather(), "walk")
    }

    @Test func `a log and a terminal go on when the host that answers loses its power`() async throws {
        let lab = try await Labs.shared.weather()
        let hosts = lab.hosts.map { "\($0.host)=\($0.outside)" }.joined(separator: ",")
        try await lab.restoring {
            let kill = """
                name=$("$0" lab status --name \(lab.name) | awk -v at="$1" '$4 == at { print $2 }')
                exec "$0" lab kill --name \(lab.name) "$name"
                """
            try await browse(lab, "outlive", hosts, "sh", "-c", kill, UnderTest.binary)
        }
    }

    @Test func `two tabs go on when a container ends and when Docker hangs`() async throws {
        let lab = try await Labs.shared.weather()
        let script = """
            at() { host=$1; shift; "$0" lab shell --name \(lab.name) "$host" -- sh -c "$*"; }
            case $1 in
            end) for host in \(lab.names.joined(separator: " ")); do at $host 'docker ps -q --filter name=site_web | xargs -r docker kill'; done ;;
            hang) at merlin 'systemctl kill --kill-whom=main --signal=STOP docker' ;;
            go-on) at merlin 'systemctl kill --kill-whom=main --signal=CONT docker' ;;
            esac
            """
        try await lab.restoring { try await browse(lab, "endure", "merlin", "sh", "-c", script, UnderTest.binary) }
    }

    @Test func `a passkey opens the console on every host, and events name its user`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.waitForStatus(401, of: "https://console.weather.example/", root: try await lab.publicRoot())
        let link = try await lab.trivet("console", "--add", "ann").expect(0).lines.first { $0.hasPrefix("https://") }
        try await Self.browser(["passkey", try #require(link)] + lab.hosts.map(\.outside))
        try await lab.trivet("events").expect(0).says("ann@")
        try await lab.trivet("console", "--users").expect(0).says("ann", "operate")
        try await lab.trivet("console", "--remove", "ann").expect(0)
        try await lab.trivet("console", "--users").expect(0).doesNotSay("ann")
    }

    @Test func `a limited user tries every address of the console, and finds no other stack`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.waitForStatus(401, of: "https://console.weather.example/", root: try await lab.publicRoot())
        try await lab.trivet("console", "--add", "vera", "--stack", "blog").expect(0)
        let invitation = try await lab.trivet("console", "--add", "vera", "--stack", "almanac").expect(0)
        let link = invitation.lines.first { $0.hasPrefix("https://") }
        try await Self.browser(["limited", try #require(link)] + lab.hosts.map(\.outside))
        try await lab.trivet("console", "--users").expect(0).says("vera", "almanac")
        try await lab.trivet("console", "--add", "vera").expect(1).says("is limited to some stacks")
        try await lab.trivet("console", "--remove", "vera").expect(0)
    }

    @Test func `a new key for logins ends an invitation on every host`() async throws {
        let lab = try await Labs.shared.weather()
        func invitation() async throws -> String {
            let link = try await lab.trivet("console", "--add", "eve").expect(0).lines.first {
                $0.hasPrefix("https://")
            }
            return String(try #require(link?.split(separator: "#").last))
        }
        func expect(_ status: String, for token: String) async throws {
            let check = """
                curl -s -o /dev/null -w '%{http_code}' --unix-socket /run/trivet-console/edge.sock -d \(token) \\
                    -H 'Origin: https://console.weather.example' -H 'Sec-Fetch-Site: same-origin' \\
                    http://console.weather.example/join
                """
            for host in lab.hosts { try await lab.on(host.host, check).expect(0).says(status) }
        }
        let old = try await invitation()
        try await expect("204", for: old)
        let outdated = try lab.read("secrets.yaml.age")
        try await lab.rotate("console", "--rotate-key").expect(0).says("Every host uses the new key")
        try await lab.restoring {
            try lab.write("secrets.yaml.age", outdated)
            try await lab.trivet("apply", "--yes").expect(1).says("would put an old one back")
        }
        try await expect("403", for: old)
        try await expect("204", for: invitation())
        try await lab.trivet("plan").expect(0).says("Nothing to do")
    }
}
