import FoundationEssentials
import Planning
import Systems

/// Reads the systemd journal of the fsync guard, the service that kills processes whose writes Ceph has refused.
enum FsyncGuardLog {
    struct Entry {
        /// Microseconds since 1970.
        var time: Int
        var message: String

        var date: Date { Date(timeIntervalSince1970: Double(time) / 1e6) }

        /// The process that this entry reports as killed, such as `postgres (process 71)`.
        var killedProcess: String? {
            guard let reason = message.ranges(of: ": Ceph refused its data").last else { return nil }
            // Make control characters visible, because a process can put them into its own name.
            return message[..<reason.lowerBound].trimmingPrefix("killed ").visible
        }
    }

    /// Builds the journalctl command that lists the entries since `time`, or those of the last day if it is nil.
    static func command(since time: Int?) -> Command {
        let start = time.map { "--since=@\($0 / 1_000_000)" } ?? "--since=-1d"
        let format = ["--quiet", "--output=json", "--output-fields=MESSAGE"]
        return Command("journalctl", format + [start, "_SYSTEMD_UNIT=\(FsyncGuard.unit)"], timeout: 60)
    }

    static func entries(in lines: [String]) -> [Entry] {
        lines.compactMap { try? JSONDecoder().decode(Entry.self, from: Data($0.utf8)) }
    }
}

extension FsyncGuardLog.Entry: Decodable {
    private enum CodingKeys: String, CodingKey {
        case time = "__REALTIME_TIMESTAMP"
        case message = "MESSAGE"
    }

    init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: CodingKeys.self)
        time = Int(try fields.decode(String.self, forKey: .time)) ?? 0
        // journalctl writes a message with unprintable characters as a list of bytes.
        if let bytes = try? fields.decode([UInt8].self, forKey: .message) {
            message = String(decoding: bytes, as: UTF8.self)
        } else {
            message = try fields.decode(String.self, forKey: .message)
        }
    }
}
