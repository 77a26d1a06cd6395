import Planning
import TestSupport
import Testing

@testable import Agent
@testable import Systems

@Suite(.testClock, .recordedCommands) struct IsolationControllerTests {
    private static let thirdOfThreeHosts = AgentSettings(
        estate: "home",
        host: "h3",
        address: "10.78.0.3",
        peers: [.init(name: "h1", address: "10.78.0.1"), .init(name: "h2", address: "10.78.0.2")],
        edgePort: 80
    )

    private var lastScript: String? { RecordedCommands.current.all.last?.input }

    @Test func `a host that isolates itself tells the others first, and counts as cut off until it is with them again`()
        async throws
    {
        let gates = try CephGateTests.Fixture()
        let peer = StubServer { request in
            request.target == "/v1/silent" ? .json(#"{"silent":[]}"#) : .json("[]")
        }
        defer {
            gates.end()
            peer.stop()
        }
        let base = "http+unix://" + peer.path.replacing("/", with: "%2F")
        let suspects = Suspects()
        let controller = IsolationController(
            settings: Self.thirdOfThreeHosts,
            peers: Peers(
                all: ["h1", "h2"].map { .init(name: $0, address: "10.78.0.\($0.dropFirst())", base: base) },
                deadline: .seconds(60)
            ),
            suspects: suspects,
            journal: gates.journal
        )
        var isolation = Isolation()
        _ = suspects.set("10.78.0.1", isSuspect: true, isGone: true)
        for _ in 1...3 { await controller.pass(&isolation) }
        #expect(suspects.current == ["10.78.0.1", "10.78.0.2"] && suspects.silent == ["10.78.0.1"])
        #expect(peer.requests.filter { $0.target == "/v1/isolation" }.last?.body == #"{"host":"h3","unseen":"h1"}"#)
        let rules = try #require(lastScript)
        #expect(rules.contains("elements = { 10.78.0.1 timeout 15s, 10.78.0.2 timeout 15s }"))
        _ = suspects.set("10.78.0.1", isSuspect: false)
        await controller.pass(&isolation)
        #expect(suspects.current.isEmpty)
        #expect(lastScript == "table inet trivet_isolation\ndelete table inet trivet_isolation\n")
        #expect(
            try await gates.journal.entries().map(\.what) == [JournalEntry.What.rejoined, JournalEntry.What.isolated]
        )

        // It hears nobody, until the kernel of h2 answers.
        for address in ["10.78.0.1", "10.78.0.2"] { _ = suspects.set(address, isSuspect: true, isGone: true) }
        #expect(await controller.blockTrafficIfAlone(wasDeaf: false))
        #expect(lastScript?.contains("tcp sport != { 22, 9740 } drop") == true)
        _ = suspects.set("10.78.0.2", isSuspect: true)
        #expect(await !controller.blockTrafficIfAlone(wasDeaf: true))
        #expect(lastScript?.contains("drop") == false)
    }

    @Test func `an isolated host stays reachable at every port of SSH`() async throws {
        let gates = try CephGateTests.Fixture()
        defer { gates.end() }
        var settings = AgentSettings(estate: "home", host: "h3", address: "10.78.0.3", peers: [], edgePort: 80)
        settings.otherSSHPorts = [2222]
        let peers = [1, 2].map { number in Peers.Peer(name: "h\(number)", address: "10.78.0.\(number)", base: "") }
        let suspects = Suspects()
        for peer in peers { _ = suspects.set(peer.address, isSuspect: true, isGone: true) }
        let controller = IsolationController(
            settings: settings,
            peers: Peers(all: peers),
            suspects: suspects,
            journal: gates.journal
        )
        #expect(await controller.blockTrafficIfAlone(wasDeaf: false))
        #expect(lastScript?.contains("tcp dport != { 22, 2222, 9740 } drop") == true)
    }
}
