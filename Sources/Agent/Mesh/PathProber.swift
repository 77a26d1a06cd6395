import Estate
import NIOCore
import NIOPosix
import Planning
import Synchronization
import Systems
import Timeouts

/// Carries out a ``PathProbe``: it sends packets to the targets, and returns those that the other hosts send.
final class PathProber: Sendable {
    private typealias Packet = AddressedEnvelope<ByteBuffer>

    private static let rounds = 15
    /// The size of WireGuard's largest UDP payload.
    private static let largeSize = Mesh.mtu + 32
    /// The size of the fields after the token: the kind, the target's index and the time of sending.
    private static let fieldsSize = 10
    private static let (request, reply) = (UInt8(0), UInt8(1))

    private let probe: PathProbe
    private var port: Int { probe.port }
    private let paths = Mutex<[String: PathProbe.Path]>([:])

    init(_ probe: PathProbe) { self.probe = probe }

    /// Returns the path to each target that has responded.
    func run() async throws -> [String: PathProbe.Path] {
        try await open().executeThenClose { inbound, outbound in
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask {
                    for try await packet in inbound {
                        if let reply = self.handle(packet) { try await outbound.write(reply) }
                    }
                }
                for _ in 0..<Self.rounds * TimeoutFactor.current {
                    try await outbound.write(contentsOf: try requests())
                    try await TaskClock.sleep(for: .milliseconds(100))
                }
                group.cancelAll()
            }
        }
        return paths.withLock { $0 }
    }

    private func open() async throws -> NIOAsyncChannel<Packet, Packet> {
        do {
            return try await DatagramBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .bind(host: probe.isIPv6 ? "::" : "0.0.0.0", port: probe.listens ? port : 0) { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try NIOAsyncChannel<Packet, Packet>(wrappingChannelSynchronously: channel)
                    }
                }
        } catch {
            throw Failure(
                .refused,
                "UDP port \(port), which the hosts need, cannot be opened",
                words: "\(error)",
                next: "stop the program that `ss -ulpn` shows at that port"
            )
        }
    }

    private var microseconds: Int64 { Int64(TaskClock.now.elapsed / .microseconds(1)) }

    private func requests() throws -> [Packet] {
        try probe.targets.enumerated().flatMap { index, target -> [Packet] in
            var small = ByteBuffer(string: probe.token)
            small.writeMultipleIntegers(Self.request, UInt8(index), microseconds)
            var large = small
            large.writeRepeatingByte(0, count: Self.largeSize - small.readableBytes)
            let address = try SocketAddress(ipAddress: target, port: port)
            return [small, large].map { Packet(remoteAddress: address, data: $0) }
        }
    }

    /// Records a reply, or returns the reply to a request.
    private func handle(_ packet: Packet) -> Packet? {
        var data = packet.data
        guard data.readString(length: probe.token.utf8.count) == probe.token,
            let (kind, index, sent) = data.readMultipleIntegers(as: (UInt8, UInt8, Int64).self)
        else { return nil }
        guard kind == Self.reply else {
            var reply = packet.data
            reply.setInteger(Self.reply, at: data.readerIndex - Self.fieldsSize)
            return Packet(remoteAddress: packet.remoteAddress, data: reply)
        }
        guard probe.targets.indices.contains(Int(index)) else { return nil }
        let roundTrip = Int(microseconds &- sent)
        paths.withLock { paths in
            let known = paths[probe.targets[Int(index)]]
            paths[probe.targets[Int(index)]] = PathProbe.Path(
                microseconds: min(roundTrip, known?.microseconds ?? .max),
                carriesLargePackets: known?.carriesLargePackets == true || data.readableBytes > 0,
                source: packet.remoteAddress.ipAddress
            )
        }
        return nil
    }
}
