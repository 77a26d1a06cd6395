import Engines
import Foundation
import Hosts
import Planning
import Systems
import TestSupport
import Testing

@Suite(.enabled(if: HostFile.exists("\(Project.root)/.build/tools/usr/bin/caddy"), "scripts/test fetches caddy"))
struct `Debian's Caddy with the edge's configuration` {
    /// Runs Caddy on a loopback address of its own. Every route leads to an application that prints the headers that it got.
    private final class Edge {
        private let address = "127.\(Int.random(in: 1...254)).\(Int.random(in: 1...254)).1"
        private let directory: ScratchDirectory
        private let process = Process()

        init(_ wayIn: IngressSettings) throws {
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
            let body = ["X-Forwarded-For", "X-Forwarded-Host", "X_Forwarded_For"].map { "{http.request.header.\($0)}|" }
            servers["application"] = [
                "routes": [["handle": [["handler": "static_response", "body": .string(body.joined())]]]]
            ]
            for (name, port) in Self.ports { servers[name]?["listen"] = [.string("\(address):\(port)")] }
            document["apps"] = ["http": ["servers": .object(servers)]]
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
        func get(_ name: String, _ path: String = "/", at server: String, headers: [String] = []) async throws -> String
        {
            let options = [
                "-s", "--noproxy", "*", "--retry", "50", "--retry-delay", "1", "--retry-connrefused", "-w",
                "%{http_code}",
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
            [seen, "x_forwarded_FOR: 10.0.0.2"],
        ] {
            let response = try await edge.get("wiki.example", at: server, headers: headers)
            #expect(response == "203.0.113.9, 127.0.0.1|wiki.example||200", "\(headers)")
        }
        #expect(try await edge.get("wiki.example", at: server) == "127.0.0.1|wiki.example||200")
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
