import EngineTypes
import FoundationEssentials
import Testing

@Suite struct `States of engines` {
    @Test func `a state is read and written as the engine's word, also when it is unknown`() throws {
        let json = #"["rollback_started","of_a_newer_docker"]"#
        let states = try JSONDecoder().decode([Docker.UpdateState].self, from: Data(json.utf8))
        #expect(states == [.rollbackStarted, .other("of_a_newer_docker")])
        #expect(String(decoding: try JSONEncoder().encode(states), as: UTF8.self) == json)
        #expect(states.map { "\($0)" } == ["rollback_started", "of_a_newer_docker"])
    }
}
