import AsyncHTTPClient
import Engines
import Foundation
import Hosts
import Planning
import TestSupport
import Testing

@testable import Agent
@testable import Systems

/// What the certificate of one host is good for at the others.
@Suite(.patientTimeouts) struct SenderTests {
    private static let settings = AgentSettings(
        estate: "home",
        host: "kestrel",
        address: "10.0.0.1",
        peers: [.init(name: "merlin", address: "10.0.0.2"), .init(name: "osprey", address: "10.0.0.3")],
        edgePort: 80
    )

    @Test(arguments: [["agent.merlin"], ["merlin"]])
    func `the sender's host is identified by a current or legacy certificate name`(names: [String]) {
        Sender.$names.withValue(names) {
            #expect(Sender.isHost("merlin"))
            #expect(!Sender.isHost("osprey"))
            #expect(Sender.address(in: Self.settings) == "10.0.0.2")
        }
        #expect(Sender.isHost("osprey"))
        #expect(Sender.address(in: Self.settings) == "10.0.0.1")
    }

    @Test func `the certificate of an unknown host maps to no address`() {
        Sender.$names.withValue(["agent.stranger"]) { #expect(Sender.address(in: Self.settings).isEmpty) }
    }

    @Test func `a host can remove only its own tasks from the routes`() async throws {
        let stub = StubServer { RoutingTableControllerTests.answer($0.target) }
        defer { stub.stop() }
        let fixture = try WatcherTests.Fixture(Docker.Client(socket: stub.path))
        defer { JournalTests.remove(fixture.path) }
        await fixture.tableController.refresh()
        await fixture.tableController.markStopping(["c1", "t1"], on: "10.0.0.2")
        #expect(await fixture.tableController.current()?.routes.first?.upstreams.count == 1)
        await fixture.tableController.markStopping(["c1"], on: "10.0.0.1")
        #expect(await fixture.tableController.current()?.routes.first?.upstreams.isEmpty == true)
    }

    /// A certificate authority, and the certificate of merlin's agent.
    private static let certificates = """
        cat > settings << END
        [req]
        distinguished_name = names
        [names]
        [authority]
        basicConstraints = critical, CA:TRUE
        [host]
        subjectAltName = DNS:agent.merlin, IP:127.0.0.1
        END
        make() { openssl req -x509 -config settings -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 "$@"; }
        make -extensions authority -subj /CN=authority -keyout ca.key -out ca.pem
        make -extensions host -CA ca.pem -CAkey ca.key -subj /CN=agent -keyout host.key -out host.pem
        """

    @Test func `the client certificate identifies the sender of a network request`() async throws {
        let place = "/tmp/trivet-sender-\(UUID().uuidString.prefix(8))"
        try FileManager.default.createDirectory(atPath: place, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: place) }
        try await Shell.check(Command("sh", ["-ec", "cd \(place)\n\(Self.certificates)"]))
        var paths = AgentPaths()
        (paths.journal, paths.docker) = ("\(place)/journal.sqlite", "\(place)/docker.sock")
        (paths.heartbeats, paths.people, paths.table) = ("\(place)/heartbeats", "\(place)/people", "\(place)/table")
        (paths.authority, paths.certificate) = ("\(place)/ca.pem", "\(place)/host.pem")
        paths.privateKey = "\(place)/host.key"
        let agent = try AgentAssembly(
            settings: Self.settings,
            paths: paths,
            http: .shared,
            tls: nil,
            version: "1",
            environment: [:]
        )
        let (api, tls) = (agent.api, try AgentTLS.server(paths))
        let listener = Listener(
            place: .network(address: "127.0.0.1", port: 18_740, tls: tls),
            router: { api.router(isForPeers: true) },
            logger: agent.logger
        )
        let login = ["--cacert", paths.authority, "--cert", paths.certificate, "--key", paths.privateKey]
        let retryOptions = ["-sS", "--retry", "40", "--retry-connrefused", "--retry-delay", "1", "-w", "%{http_code}"]
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await listener.run() }
            for (host, status) in [("merlin", "200"), ("osprey", "400")] {
                let notice = #"{"host":"\#(host)","unseen":"kestrel"}"#
                let request = ["-o", "/dev/null", "-d", notice, "https://127.0.0.1:18740/v1/isolation"]
                let answer = try await Shell.check(Command("curl", retryOptions + login + request))
                #expect(answer.output == status)
            }
            group.cancelAll()
        }
    }
}
