import Escaping
package import FoundationEssentials

/// Types for restic's `--json` output (restic.readthedocs.io/en/stable/075_scripting.html).
package enum Restic {
    package struct Snapshot: Sendable, Equatable, Codable {
        package var id: String
        package var time: Date
        package var paths: [String]
        package var tags: [String]

        /// The snapshot's single top-level directory, which is named after the last component of the backed-up path.
        package var folder: String { paths.first?.splitBytes(at: "/").last ?? "" }

        private enum Key: String, CodingKey { case id, time, paths, tags }

        package init(id: String, time: Date, paths: [String], tags: [String]) {
            self.id = id
            self.time = time
            self.paths = paths
            self.tags = tags
        }

        package init(from decoder: any Decoder) throws {
            let values = try decoder.container(keyedBy: Key.self)
            id = try values.decode(String.self, forKey: .id)
            paths = try values.decode([String].self, forKey: .paths)
            tags = try values.decodeIfPresent([String].self, forKey: .tags) ?? []
            // Drop the nanoseconds. The time is in UTC, because Trivet runs restic in that time zone.
            let text = try values.decode(String.self, forKey: .time)
            time = try Date(String(text.prefix(19)) + "Z", strategy: .iso8601)
        }

        /// Parses restic's list of snapshots, and sorts it newest first.
        package static func list(_ output: String) throws -> [Snapshot] {
            try JSONDecoder().decode([Snapshot].self, from: Data(output.utf8)).sorted { $0.time > $1.time }
        }
    }

    /// Extracts the messages from restic's standard error, which is also JSON when `--json` is given.
    package static func words(_ errors: String) -> String {
        struct End: Decodable { var message: String }
        return errors.split(whereSeparator: \.isNewline).map { line in
            (try? JSONDecoder().decode(End.self, from: Data(line.utf8)))?.message ?? String(line)
        }.joined(separator: "\n")
    }

    /// Whether the repository has refused the password. Before version 0.17, restic has no exit status for that.
    package static func isWrongPassword(_ errors: String) -> Bool { errors.contains("wrong password") }

    /// One line of progress output from a restic backup or restore.
    package struct Message: Sendable, Equatable, Decodable {
        /// An error from restic. Older versions report a path and an `errno` value instead of a message.
        package struct Problem: Sendable, Equatable, Decodable {
            private enum CodingKeys: String, CodingKey {
                case message
                case path = "Path"
                case number = "Err"
            }
            package var message: String?
            package var path: String?
            package var number: Int?

            package var isAboutMissingFile: Bool { words.hasSuffix(": no such file or directory") }

            package var words: String {
                message ?? "\(path ?? ""): \(number == 2 ? "no such file or directory" : "error \(number ?? 0)")"
            }
        }

        /// The completed fraction of the work, from 0 to 1.
        package var progress: Double?
        /// Bytes that were read.
        package var read: Int?
        /// Bytes that a running backup has read so far.
        package var done: Int?
        /// Bytes that the repository did not have yet.
        package var added: Int?
        package var message: String?
        package var error: Problem?

        private enum CodingKeys: String, CodingKey {
            case progress = "percent_done"
            case read = "total_bytes_processed"
            case done = "bytes_done"
            case added = "data_added"
            case message, error
        }

        /// Returns nil if the line is not valid JSON.
        package init?(_ line: some StringProtocol) {
            guard let message = try? JSONDecoder().decode(Message.self, from: Data(line.utf8)) else { return nil }
            self = message
        }

        package var problem: String? { error?.words ?? message }
    }
}
