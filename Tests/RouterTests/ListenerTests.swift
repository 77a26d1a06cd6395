import NIOCore
import NIOPosix
import Testing

@testable import Router

@Suite struct ListenerTests {
    @Test func `a connection that ends before it was active does not keep a stopping router waiting`() async throws {
        let stage = try RouterStage(RouterStage.settings(await RouterStage.members(["a"]), host: "a"))
        let (worker, registry) = (stage.workers.all[0], stage.fleet.registry)
        // Nothing listens there, so it is closed as one is that was accepted while the listener closed.
        let connection = ClientBootstrap(group: worker.eventLoop).channelInitializer { channel in
            channel.eventLoop.makeCompletedFuture {
                let session = Session(
                    id: registry.arrived(worker: 0),
                    worker: worker.value,
                    client: "localhost",
                    transport: .init(offersTLS: false, demandsTLS: false, isPrivate: true, client: "localhost")
                )
                try channel.pipeline.syncOperations.addHandler(session)
                #expect(registry.count == 1)
            }
        }
        await #expect(throws: IOError.self) { try await connection.connect(unixDomainSocketPath: "/nowhere").get() }
        #expect(try await stage.eventually { registry.count == 0 ? true : nil })
    }
}
