import FoundationEssentials
package import Planning
import Timeouts

/// A command for Ceph's monitors, in the form of their own protocol: `ceph osd pool create x 8` is
/// `{"prefix": "osd pool create", "pool": "x", "pg_num": 8}`.
package struct CephOrder: Sendable, Equatable, Encodable {
    package enum Value: Sendable, Equatable, Encodable {
        case text(String)
        case number(Int)
        case decimal(Double)
        case flag(Bool)
        case list([String])

        package func encode(to encoder: any Encoder) throws {
            var container = encoder.singleValueContainer()
            switch self {
            case .text(let value): try container.encode(value)
            case .number(let value): try container.encode(value)
            case .decimal(let value): try container.encode(value)
            case .flag(let value): try container.encode(value)
            case .list(let value): try container.encode(value)
            }
        }
    }
    package var prefix: String
    package var arguments: [String: Value]

    package init(_ prefix: String, _ arguments: [String: Value] = [:]) {
        self.prefix = prefix
        self.arguments = arguments
    }

    /// Marks OSDs as down, but only those that Ceph's own map has at this address. ``CephSpeaker`` compares them on the same connection.
    package static func down(_ osds: [Int], at address: String) -> CephOrder {
        CephOrder("osd down", ["ids": .list(osds.map(String.init)), "only_at": .text(address)])
    }

    package func encode(to encoder: any Encoder) throws {
        try arguments.merging(["prefix": .text(prefix)]) { given, _ in given }.encode(to: encoder)
    }
}

/// What the monitors said to an order.
package struct CephAnswer: Sendable, Equatable, Decodable {
    /// 0, or an error number below it.
    package var status: Int
    package var output: String
    package var words: String

    package init(status: Int = 0, output: String = "", words: String = "") {
        self.status = status
        self.output = output
        self.words = words
    }

    package var succeeded: Bool { status == 0 }
}

/// Speaks with the monitors from one of their hosts: any number of orders over one connection, in the time that Ceph's own
/// command line takes for none.
package enum CephSpeaker {
    private struct Speech: Encodable {
        var user: String
        var patience: Int
        var orders: [CephOrder]
    }

    /// - Parameter patience: seconds until the monitors must have a quorum.
    package static func command(_ orders: [CephOrder], as user: String = CephNames.admin, patience: Int = 5) -> Command
    {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let speech = Speech(user: user, patience: patience * TimeoutFactor.current, orders: orders)
        // A value of strings and numbers always encodes.
        let data = (try? encoder.encode(speech)) ?? Data()
        return Command(
            "python3",
            ["-c", program],
            input: String(decoding: data, as: UTF8.self),
            timeout: Double(patience) + 60
        )
    }

    /// - Returns: nil without a quorum, or where nobody can ask.
    package static func answers(_ result: CommandResult) -> [CephAnswer]? {
        result.succeeded ? answers(result.output) : nil
    }

    static func answers(_ text: String) -> [CephAnswer]? {
        try? JSONDecoder().decode([CephAnswer].self, from: Data(text.utf8))
    }

    /// A list of all keys leaves the host as fingerprints only. It ends without a goodbye: that may wait for somebody lost.
    static let program = String(decoding: PackageResources.speaker_py, as: UTF8.self)
}
