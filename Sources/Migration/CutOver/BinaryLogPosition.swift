import Escaping

/// A position in a binary log. It comes from the untrusted old server, and is safe to use in SQL that root runs.
package struct BinaryLogPosition: Sendable, Equatable {
    package let file: String
    package let offset: UInt64

    package init?(file: String, offset: String) {
        let isPlain = file.utf8.allSatisfy { $0.isAlphanumeric || "-._".utf8.contains($0) }
        guard isPlain, !file.isEmpty, let number = UInt64(offset) else { return nil }
        self.file = file
        self.offset = number
    }

    /// Parses the comment that `mariadb-dump --master-data=2` writes.
    package init?(comment: String) {
        let separator = "', MASTER_LOG_POS="
        guard let rest = comment.bytes(after: "MASTER_LOG_FILE='"), let offset = rest.bytes(after: separator) else {
            return nil
        }
        self.init(file: rest.bytes(before: separator), offset: offset.bytes(before: ";"))
    }
}
