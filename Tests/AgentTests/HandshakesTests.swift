import NIOCore
import NIOEmbedded
import NIOTLS
import Testing

@testable import Agent

struct HandshakesTests {
    static func connect(_ handshakes: Handshakes, from address: String = "10.0.0.2") throws -> EmbeddedChannel {
        let channel = EmbeddedChannel(handler: HandshakeLimit(handshakes))
        // So it is the remote one.
        channel.connect(to: try SocketAddress(ipAddress: address, port: 1), promise: nil)
        return channel
    }

    static func isOpen(_ channel: EmbeddedChannel) -> Bool {
        channel.embeddedEventLoop.run()
        return channel.isActive
    }

    @Test func `a connection that shows no certificate ends, one that did stays`() throws {
        let handshakes = Handshakes()
        let (silent, peer) = (try Self.connect(handshakes), try Self.connect(handshakes))
        peer.pipeline.fireUserInboundEventTriggered(TLSUserEvent.handshakeCompleted(negotiatedProtocol: nil))
        for channel in [silent, peer] { channel.embeddedEventLoop.advanceTime(by: HandshakeLimit.patience) }
        #expect(!Self.isOpen(silent))
        #expect(Self.isOpen(peer))
    }

    @Test func `a new connection takes the place of the oldest silent one of its address`() throws {
        let handshakes = Handshakes(most: 10, ofAddress: 2)
        let other = try Self.connect(handshakes, from: "10.0.0.3")
        let silent = try (0..<3).map { _ in try Self.connect(handshakes) }
        #expect(silent.map(Self.isOpen) == [false, true, true])
        #expect(Self.isOpen(other))
    }

    @Test func `of all silent connections the oldest makes room`() throws {
        let handshakes = Handshakes(most: 2, ofAddress: 2)
        let all = try (1...3).map { try Self.connect(handshakes, from: "10.0.0.\($0)") }
        #expect(all.map(Self.isOpen) == [false, true, true])
    }
}
