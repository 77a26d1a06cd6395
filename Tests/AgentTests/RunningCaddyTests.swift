import Engines
import Foundation
import Hosts
import Planning
import TestSupport
import Testing

@testable import Systems

@Suite(
    .enabled(if: HostFile.exists("\(Project.root)/.build/tools/usr/bin/caddy"), "scripts/test fetches caddy"),
    .patientTimeouts
)
struct `Debian's Caddy with the edge's configuration` {
    /// Runs Caddy on a loopback address of its own. Every route leads to an application that prints the headers that it got.
    private final class Edge {
        let address = "127.\(Int.random(in: 1...254)).\(Int.random(in: 1...254)).1"
        private let directory: ScratchDirectory
        private let process = Process()

        /// Starts Caddy. Without `hasApplication`, the test must listen on port 18082 itself.
        init(_ wayIn: IngressSettings, hasApplication: Bool = true) throws {
            directory = try ScratchDirectory()
            let stacks = [
                "wiki.example": "wiki", "admin.example": "wiki", "wiki.lan": "wiki", "other.example": "other",
            ]
            let text = try CaddyConfiguration.render(
                RoutingTable(
                    routes: stacks.map { .init(host: $0.key, stack: $0.value, service: "web", upstreams: []) }
                ),
                port: 80,
                resolverPort: 1,
                adminSocket: directory["admin.sock"],
                wayIn: wayIn,
                forwardedStacks: ["wiki"]
            )
            var document = redirected(try JSONDecoder().decode(JSONValue.self, from: Data(text.utf8)))
            var servers = document["apps"]["http"]["servers"].members.filter { $0.key != "secure" }
            let names = ["X-Real-IP", "X-Forwarded-For", "X-Forwarded-Host", "X_Forwarded_For", "X_Real_IP"]
            let body = names.map { "{http.request.header.\($0)}|" }
            servers["application"] = [
                "routes": [["handle": [["handler": "static_response", "body": .string(body.joined())]]]]
            ]
            if !hasApplication { servers["application"] = nil }
            for (name, port) in Self.ports { servers[name]?["listen"] = [.string("\(address):\(port)")] }
            document["apps"] = ["http": ["servers": .object(servers)]]
            document["logging"] = [:]
            try JSONEncoder().encode(document).write(to: URL(filePath: directory["caddy.json"]))
            process.executableURL = URL(filePath: "\(Project.root)/.build/tools/usr/bin/caddy")
            process.arguments = ["run", "--config", directory["caddy.json"]]
            process.environment = ["HOME": directory.path]
            process.standardError = FileHandle.nullDevice
            try process.run()
        }

        deinit { if process.isRunning { kill(process.processIdentifier, SIGKILL) } }

        private static let ports = ["edge": 18080, "moving": 18081, "application": 18082]

        /// Returns the body and the status.
        func get(
            _ name: String,
            _ path: String = "/",
            at server: String,
            from source: String = "127.0.0.1",
            headers: [String] = []
        ) async throws -> String {
            let options = [
                "-s", "--noproxy", "*", "--retry", "50", "--retry-delay", "1", "--retry-connrefused", "-w",
                "%{http_code}", "--interface", source, "--retry-max-time", "60",
            ]
            let lines = (headers + ["Host: \(name)"]).flatMap { ["-H", $0] }
            let url = "http://\(address):\(Self.ports[server] ?? 0)\(path)"
            return try await Shell.check(Command("curl", options + lines + [url])).output
        }

        private func redirected(_ value: JSONValue) -> JSONValue {
            switch value {
            case .array(let items): .array(items.map(redirected))
            case .object(let members): .object(members.filter { $0.key != "dynamic_upstreams" }.mapValues(redirected))
            case "127.0.0.1:1": .string("\(address):18082")
            // The other loopback addresses stand for visitors and containers.
            case "127.0.0.0/8": .string("127.0.0.1/32")
            default: value
            }
        }
    }

    @Test(arguments: ["edge", "moving"])
    func `passes on only the address that the tunnel or the old server saw`(server: String) async throws {
        let edge = try Edge(IngressSettings(hasTunnel: true))
        let seen = "X-Forwarded-For: 203.0.113.9"
        for headers in [
            [seen], ["X-Forwarded-For: 10.0.0.2, 10.0.0.3,203.0.113.9"], ["X-Forwarded-For: 10.0.0.2", seen],
            [seen, "Connection: close, x-forwarded-for"], [seen, "X-Forwarded-Host: evil.example"],
            [seen, "x_forwarded_FOR: 10.0.0.2"], [seen] + Self.forged,
        ] {
            let response = try await edge.get("wiki.example", at: server, headers: headers)
            #expect(response == "203.0.113.9|203.0.113.9|wiki.example|||200", "\(headers)")
        }
        #expect(try await edge.get("wiki.example", at: server) == "127.0.0.1|127.0.0.1|wiki.example|||200")
    }

    private static let forged = ["X-Real-IP: 10.0.0.2", "x_real_ip: 10.0.0.2", "Connection: x-real-ip"]

    @Test func `passes on the address of a direct visitor, whatever the visitor claims`() async throws {
        let edge = try Edge(IngressSettings())
        let headers = Self.forged + ["X-Forwarded-For: 10.0.0.2"]
        let response = try await edge.get("wiki.example", at: "edge", from: "127.0.0.9", headers: headers)
        #expect(response == "127.0.0.9|127.0.0.9|wiki.example|||200")
    }

    @Test(.enabled(if: ManualWebServer.isFetched, "scripts/test fetches them"), arguments: ["nginx", "apache"])
    func `gives the visitor's address to a web server that has the manual's lines`(name: String) async throws {
        let edge = try Edge(IngressSettings(hasTunnel: true), hasApplication: false)
        let server = try ManualWebServer(name, listeningAt: "\(edge.address):18082")
        defer { server.stop() }
        // This request waits until the server listens. Through Caddy, curl would print an error page before its retry.
        let neighbour = try await edge.get("wiki.example", at: "application", from: "127.0.0.9", headers: Self.forged)
        #expect(neighbour == "from 127.0.0.9||410")
        for visitor in ["203.0.113.9", "2001:db8::9", "192.168.1.9"] {
            let headers = Self.forged + ["X-Forwarded-For: 10.0.0.2, \(visitor)", "X-Forwarded-Proto: https"]
            for way in ["edge", "moving"] {
                let response = try await edge.get("wiki.example", at: way, headers: headers)
                #expect(response == "from \(visitor)|on|410")
            }
            let direct = try await edge.get("wiki.example", at: "edge", from: "127.0.0.9", headers: headers)
            #expect(direct == "from 127.0.0.9||410")
        }
    }

    @Test(arguments: ["edge", "moving"])
    func `keeps a release from the application when the estate takes no releases`(server: String) async throws {
        let edge = try Edge(IngressSettings(hasTunnel: true))
        let response = try await edge.get("wiki.example", "/.trivet/deploy/wiki", at: server)
        #expect(response.hasPrefix("Nothing was deployed.") && response.hasSuffix("404"))
    }

    @Test func `serves an old server only the public names of the stacks that have moved`() async throws {
        let edge = try Edge(
            IngressSettings(
                protectedNames: ["admin.example"],
                internalNames: ["wiki.lan"],
                consoleName: "console.example"
            )
        )
        let statuses = [
            "wiki.example": "200", "admin.example": "403", "wiki.lan": "404", "other.example": "421",
            "console.example": "421",
        ]
        for (name, status) in statuses { #expect(try await edge.get(name, at: "moving").hasSuffix(status), "\(name)") }
        #expect(try await edge.get("wiki.example", "/metrics", at: "moving").hasSuffix("404"))
    }
}
