import AgentAPI
import Foundation
import Hosts
import Planning
import Platform
import RouterProtocol
import Systems
import Testing

@testable import Agent

/// Agents of format 1 and those of today, side by side while an estate is upgraded.
struct FirstFormatPeersTests {
    private func read<Value: Decodable>(_ json: String, as type: Value.Type) throws -> Value {
        try StatusCoding.read(type, from: Data(json.utf8))
    }

    private func keys(_ value: some Encodable) throws -> [String: Any] {
        let data = try StatusCoding.encoder().encode(value)
        return try #require(try JSONSerialization.jsonObject(with: data) as? [String: Any])
    }

    @Test func `member, router and volume messages in format 1 are decoded`() throws {
        let member =
            #"{"forks":[],"isFounding":true,"isHeld":false,"loose":[],"stale":[],"unit":"running","wasLast":false}"#
        #expect(try read(member, as: HostDatabase.self).isBootstrapping)
        let news =
            #"{"decree":{"epoch":7,"writer":"merlin"},"isLeaving":false,"router":{"decree":{"epoch":6,"writer":"a"},"members":[]}}"#
        let routing = try read(news, as: HostRoutingState.self)
        #expect(routing.assignment == WriterAssignment(writer: "merlin", epoch: 7))
        #expect(routing.router?.assignment?.epoch == 6)
        #expect(try read(#"{"word":"letGo"}"#, as: YieldResponse.self).answer == .letGo)
        #expect(try read(#"{"state":"shutOut"}"#, as: CephMountStatus.self).state == .blocklisted)
    }

    @Test func `a host of format 1 can be shown before it is upgraded`() throws {
        let host = #"{"address":"10.0.0.1","answered":true,"caddyAnswers":false,"load":[],"name":"kestrel"}"#
        let verdict = #"{"line":"all is well","mayLoseAHost":true,"problems":[],"well":true}"#
        let status = try read(
            #"{"at":"2026-12-01T00:00:00Z","estate":"w","hosts":[\#(host)],"routes":[],"services":[],"verdict":\#(verdict)}"#,
            as: EstateStatus.self
        )
        #expect(status.hosts.first?.health[SystemName("edge")]?.problems.count == 1)
        #expect(!status.isPartial)
    }

    @Test func `an agent of format 1 finds what it needs in today's answers`() throws {
        var member = HostDatabase(unit: .running)
        member.isBootstrapping = true
        #expect(try keys(member)["isFounding"] as? Bool == true)
        #expect(try keys(YieldResponse(answer: .held))["word"] as? String == "held")
        let assignment = WriterAssignment(writer: "merlin", epoch: 7)
        let news = HostRoutingState(
            router: RouterReport(writer: nil, assignment: assignment, members: []),
            assignment: assignment
        )
        let all = try keys(news)
        #expect((all["decree"] as? [String: Any])?["epoch"] as? Int == 7)
        #expect((all["router"] as? [String: Any])?["decree"] != nil)
        #expect(
            try read(String(decoding: StatusCoding.encoder().encode(news), as: UTF8.self), as: HostRoutingState.self)
                == news
        )
    }

    @Test func `a peer is known by its host's certificate until it has shown an agent's`() throws {
        let path = "/tmp/trivet-older-\(UUID().uuidString.prefix(8))"
        defer { try? FileManager.default.removeItem(atPath: path) }
        try Data("merlin\nosprey\n".utf8).write(to: URL(filePath: path))
        let older = LegacyCertificatePeers(path: path)
        let peer = Peers.Peer(name: "merlin", address: "10.0.0.2", base: "https://agent.merlin:9740", older: older)
        #expect(peer.origin == "https://10.0.0.2:9740")
        older.hasAgentCertificate(["agent.merlin"])
        #expect(peer.origin == "https://agent.merlin:9740")
        #expect(older.contains("osprey"))
        #expect(!older.contains("kestrel"))
    }
}
