import Escaping
import Hosts
import Planning

/// Lists and unmounts the file systems mounted below a directory.
package enum Mounts {
    /// Mount points at or below a directory, in the order in which they were mounted.
    package static func below(_ directory: String, table: String) -> [String] {
        table.split(separator: "\n").compactMap { line in
            let fields = line.split(separator: " ")
            guard fields.count > 4 else { return nil }
            let point = String(fields[4])
            return point == directory || point.hasBytePrefix(directory + "/") ? point : nil
        }
    }

    /// Lists the current mount points. It uses `cat`, because Foundation reads only the first page of a `/proc` file.
    static func below(_ directory: String) async throws -> [String] {
        below(directory, table: try await Shell.check(Command("cat", ["/proc/self/mountinfo"])).output)
    }

    /// Lazily unmounts everything at or below a directory.
    static func clear(below directory: String) async throws {
        for point in try await below(directory).reversed() {
            try await Shell.check(Command("umount", ["--lazy", point]))
        }
    }
}
