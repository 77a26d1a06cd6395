import Engines
import Glibc
import Planning

/// Judges a file's first bytes before a load asks the hosts anything. Only the host can judge a pipe or a packed dump.
package enum DumpStart {
    /// Leaves the descriptor's position as it is.
    package static func check(_ descriptor: Int32, named name: String, for database: String) throws {
        var start = [UInt8](repeating: 0, count: DumpGuard.startLength)
        let count: Int = unsafe pread(descriptor, &start, DumpGuard.startLength, lseek(descriptor, 0, SEEK_CUR))
        start = Array(start.prefix(max(0, count)))
        var check = DumpGuard(longestLine: DumpGuard.startLength)
        guard DumpPacking(start: start) == nil, let refusal = check.read(start) else { return }
        let isText: Bool = refusal == .utf16
        throw Failure(
            .invalid,
            "\(name) is \(isText ? "not UTF-8 text" : "not an SQL dump"); \(database) was not changed",
            next: isText
                ? "save it as UTF-8 instead of UTF-16"
                : "give the output of `mariadb-dump` or `pg_dump`, either as it is or as a .gz or .zst file"
        )
    }
}
