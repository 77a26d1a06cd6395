import EngineTypes
import FoundationEssentials
import Systems
import Testing

@testable import Operations

struct OneOffEndingTests {
    private func ending(mounting kind: String, after status: Int32) throws -> OneOffRun.Ending {
        let container = #"{"Mounts":[{"Type":"\#(kind)","Source":"data"}]}"#
        let text = #"{"ID":"1","Spec":{"Name":"web","TaskTemplate":{"ContainerSpec":\#(container)}}}"#
        let service = try JSONDecoder().decode(Docker.Service.self, from: Data(text.utf8))
        return OneOffContainer.ending(of: service, after: status)
    }

    @Test func `a run without volumes returns as soon as its program has ended`() throws {
        #expect(try ending(mounting: "tmpfs", after: 0) == .unawaited)
        #expect(try ending(mounting: "tmpfs", after: 7) == .unawaited)
    }

    @Test func `a run waits until its volumes are free`() throws {
        #expect(try ending(mounting: "volume", after: 0) == .awaited)
    }

    @Test func `a run waits for a program that may have outlived its connection`() throws {
        #expect(try ending(mounting: "tmpfs", after: 130) == .awaited)
        #expect(try ending(mounting: "tmpfs", after: 255) == .awaited)
    }
}
