import EngineTypes
import FoundationEssentials
import TestSupport
import Testing

@Suite struct SwarmKitCallTests {
    /// The response of Docker 26.1.5 in a lab of three managers.
    private let nodes: [UInt8]

    init() throws {
        nodes = Array(
            try Data(contentsOf: URL(filePath: "\(Project.root)/Tests/EnginesTests/Recorded/list-nodes.grpc"))
        )
    }

    @Test func `each manager has the Raft ID that its Docker has logged`() {
        #expect(Docker.SwarmKitCall.raftID(of: "10.101.0.1:2377", in: nodes) == 0x7910_3e98_5ffd_40a9)
        #expect(Docker.SwarmKitCall.raftID(of: "10.101.0.2:2377", in: nodes) == 0x45d1_9a69_ab6b_1b91)
        #expect(Docker.SwarmKitCall.raftID(of: "10.101.0.3:2377", in: nodes) == 0x7a50_4a67_e4c1_aef1)
        #expect(Docker.SwarmKitCall.raftID(of: "10.101.0.4:2377", in: nodes) == nil)
    }

    @Test func `a response that is cut off never gives a wrong ID`() {
        for length in stride(from: 0, to: nodes.count, by: 13) {
            let id = Docker.SwarmKitCall.raftID(of: "10.101.0.1:2377", in: Array(nodes.prefix(length)))
            #expect(id == nil || id == 0x7910_3e98_5ffd_40a9)
        }
    }

    @Test func `the call for an election has the bytes that Docker accepts`() {
        let id: [UInt8] = [0xa9, 0x81, 0xf5, 0xff, 0x85, 0xd3, 0x8f, 0x88, 0x79]
        let parts: [[UInt8]] = [[0, 0, 0, 0, 24], [0x0a, 22], [0x08, 14], [0x10], id, [0x18], id]
        let call = Docker.SwarmKitCall.send(.timeoutNow, to: 0x7910_3e98_5ffd_40a9)
        #expect(call.method == "docker.swarmkit.v1.Raft/ProcessRaftMessage")
        #expect(call.body == Array(parts.joined()))
    }
}
