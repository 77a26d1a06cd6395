import NIOCore
import Testing

@testable import Router

@Suite struct PrepareStatusTests {
    @Test func `the response to a prepare reports the transaction that is open`() {
        let preparedWithOneParameter: [UInt8] = [0, 1, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0]
        let definition: [UInt8] = [3, 0x64, 0x65, 0x66, 0, 0]
        let endInTransaction: [UInt8] = [0xFE, 0, 0, 3, 0]
        var tracker = ReplyTracker(.prepared, isEOFDeprecated: false)
        for payload in [preparedWithOneParameter, definition, endInTransaction] {
            var packet = ByteBuffer()
            packet.writePacket(1) { $0.writeBytes(payload) }
            _ = tracker.next(packet, at: 0)
        }
        #expect(tracker.isDone)
        #expect(tracker.status == [.inTransaction, .autocommit])
    }
}
