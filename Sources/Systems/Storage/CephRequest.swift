import FoundationEssentials
package import Planning
import Timeouts

/// A command for Ceph's monitors, in the form of their own protocol: `ceph osd pool create x 8` is
/// `{"prefix": "osd pool create", "pool": "x", "pg_num": 8}`.
package struct CephRequest: Sendable, Equatable, Encodable {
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

    /// Marks OSDs as down, but only those that Ceph's OSD map lists at `address`. ``CephMonitorClient`` checks this on the
    /// same connection.
    package static func down(_ osds: [Int], at address: String) -> CephRequest {
        CephRequest("osd down", ["ids": .list(osds.map(String.init)), "only_at": .text(address)])
    }

    package func encode(to encoder: any Encoder) throws {
        try arguments.merging(["prefix": .text(prefix)]) { given, _ in given }.encode(to: encoder)
    }
}

/// The Ceph monitors' response to a command.
package struct CephResponse: Sendable, Equatable, Decodable {
    /// Zero on success, otherwise a negative error number.
    package var status = 0
    package var output = ""
    package var words = ""

    package var succeeded: Bool { status == 0 }
}

/// Sends a batch of commands to the Ceph monitors over one connection, in about the time that the `ceph` CLI needs just
/// to start.
package enum CephMonitorClient {
    private struct RequestBatch: Encodable {
        var user: String
        var timeoutSeconds: Int
        var requests: [CephRequest]

        private enum CodingKeys: String, CodingKey {
            case user
            case timeoutSeconds = "patience"
            case requests = "orders"
        }
    }

    /// Returns the host command that sends `requests` to the monitors.
    ///
    /// - Parameter timeoutSeconds: how many seconds to wait for a monitor quorum.
    package static func command(_ requests: [CephRequest], as user: String = CephNames.admin, timeoutSeconds: Int = 5)
        -> Command
    {
        let batch = RequestBatch(user: user, timeoutSeconds: timeoutSeconds * TimeoutFactor.current, requests: requests)
        return Command(
            "python3",
            ["-c", program],
            input: StatusCoding.encoder().text(batch),
            timeout: Double(timeoutSeconds) + 60
        )
    }

    /// Decodes the responses. Returns nil if there is no quorum or the host could not send the commands.
    package static func answers(_ result: CommandResult) -> [CephResponse]? {
        result.succeeded ? answers(result.output) : nil
    }

    static func answers(_ text: String) -> [CephResponse]? {
        try? JSONDecoder().decode([CephResponse].self, from: Data(text.utf8))
    }

    /// The Python client. It replaces the keys in `auth ls` output with hashes, so they do not leave the host. It exits
    /// without closing the connection, which could block on a lost host.
    static let program = String(decoding: PackageResources.speaker_py, as: UTF8.self)
}
