import Engines
import Foundation
import Testing

@testable import Systems

/// Logs in MariaDB's own form.
@Suite struct `The changes between a backup and a point in time` {
    /// - Parameter changes: time, domain and number of each.
    private static func log(_ before: [(Int, Int)], _ changes: [(Int, Int, Int)], isCutOff: Bool = false) -> BinaryLog?
    {
        func bytes(_ number: Int, _ size: Int) -> [UInt8] { (0..<size).map { UInt8(number >> (8 * $0) & 255) } }
        func event(_ type: Int, _ time: Int, _ body: [UInt8]) -> [UInt8] {
            bytes(time, 4) + bytes(type, 1) + bytes(1, 4) + bytes(19 + body.count, 4) + bytes(0, 6) + body
        }
        let list = bytes(before.count, 4) + before.flatMap { bytes($0.0, 4) + bytes(1, 4) + bytes($0.1, 8) }
        // What people write may look like anything.
        let words = event(2, 0, Array("# at 4\n GTID 77-1-99".utf8))
        let all = changes.flatMap { event(162, $0.0, bytes($0.2, 8) + bytes($0.1, 4) + [0]) + words }
        let whole = [0xfe, 0x62, 0x69, 0x6e] + event(163, 0, list) + all + event(4, 0, [1])
        return BinaryLog(Data(isCutOff ? whole.dropLast() : whole))
    }

    /// Backup number 12 of domain 77, carried to second 1000.
    private static func span(_ logs: BinaryLog?...) throws -> ChangeSpan {
        var span = ChangeSpan(domain: 77, after: 12, until: 1000)
        for (index, log) in logs.enumerated() { span.add(try #require(log), named: "\(index)") }
        return span
    }

    private static func place(_ log: String, _ position: Int) -> ChangeSpan.Place {
        .init(log: log, position: position)
    }

    @Test func `the span runs from the first change after the backup to the target time`() throws {
        let first = Self.log([(77, 10)], [(900, 77, 11), (900, 0, 13), (901, 77, 13)])
        let second = Self.log([(77, 13), (0, 13)], [(999, 77, 14), (1000, 77, 15), (990, 77, 16)])
        let span = try Self.span(first, second)
        // The mark, the list, and two changes with their words.
        #expect(span.first == Self.place("0", 4 + 39 + 2 * 71))
        #expect(span.end == Self.place("1", 4 + 55 + 71))
        #expect(!span.hasGap)
    }

    @Test func `the span of a single server's backup goes on in the cluster that it has become, but in no other`()
        throws
    {
        var span = ChangeSpan(domain: 77, after: 0, standalone: 12, until: 1000)
        var other = span
        span.add(try #require(Self.log([(0, 10)], [(900, 0, 12), (901, 0, 13)])), named: "alone")
        span.add(try #require(Self.log([(0, 13)], [(950, 77, 1), (1000, 77, 2)])), named: "cluster")
        #expect(span.first == Self.place("alone", 43 + 71))
        #expect(span.end == Self.place("cluster", 43 + 71))
        #expect(!span.hasGap)
        other.add(try #require(Self.log([], [(950, 77, 1)])), named: "cluster")
        #expect(other.hasGap)
    }

    @Test func `the span reaches the end of the logs if no change is after the target time`() throws {
        let span = try Self.span(Self.log([(77, 10)], [(901, 77, 13)]))
        #expect(span.first == Self.place("0", 43))
        #expect(span.end == Self.place("0", 43 + 71))
        let broken = try Self.span(Self.log([(77, 10)], [(901, 77, 13)], isCutOff: true))
        #expect(broken.end == Self.place("0", 43 + 32))
    }

    @Test func `the span is empty if nothing was written`() throws {
        #expect(try Self.span(Self.log([(0, 900), (77, 10)], [(900, 77, 12), (1001, 77, 13)])).first == nil)
    }

    @Test func `gaps in the binary logs are detected`() throws {
        #expect(try Self.span(Self.log([(0, 5), (77, 13)], [(900, 77, 14)])).hasGap)
        let first = Self.log([(77, 10)], [(900, 77, 13)])
        #expect(try Self.span(first, Self.log([(77, 20)], [(901, 77, 21)])).hasGap)
        #expect(BinaryLog(Data("text".utf8)) == nil)
    }
}
