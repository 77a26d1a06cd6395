package import Estate
import Hosts
import Planning

/// The key on the printed recovery sheet, which is the operator's `age` key. It decrypts the secrets, and the
/// credentials for the backup server and repository are derived from it.
package struct RecoveryKey: Sendable {
    package let line: Secret

    /// Parses the key that the operator typed from the printed recovery sheet.
    ///
    /// - Throws: ``Failure`` if the text is not a valid `age` key. The key's checksum detects typing errors.
    package init(_ text: String) async throws {
        let line = text.uppercased().filter { !$0.isWhitespace }
        guard line.hasPrefix("AGE-SECRET-KEY-1"),
            (try? await Age.run("age-keygen", ["-y"], input: line + "\n", what: "")) != nil
        else {
            let isMistyped = line.hasPrefix("AGE-SECRET-KEY-1")
            throw Failure(
                .invalid,
                "this is not a valid recovery line",
                next: isMistyped
                    ? "compare the line with the recovery sheet, because at least one character is wrong"
                    : "enter the line that begins with AGE-SECRET-KEY-1"
            )
        }
        self.line = Secret(line)
    }

    /// Reads the recovery key from the current operator's key file.
    package init(_ key: OperatorKey = OperatorKey()) async throws {
        let lines = (HostFile.text(key.path) ?? "").split(separator: "\n").filter { $0.hasPrefix("AGE-SECRET-KEY-1") }
        guard let line = lines.first else {
            throw Failure(
                .invalid,
                "there is no key at \(key.path)",
                next: "set TRIVET_KEY=FILE to use another key file"
            )
        }
        try await self.init(String(line))
    }

    /// A second password for the backup repository, in addition to the one that hosts use.
    package var password: Secret { derived("trivet backup repository") }

    /// The SSH key for logging in to the backup server during a recovery.
    package func login() throws -> SSHKey { try SSHKey(of: derived("trivet backup login"), comment: "trivet-recovery") }

    /// The HMAC key that seals the backups of an estate with one operator. It must never be stored, because a key that
    /// derives from the sheet cannot be replaced.
    var sealKey: Secret { derived("trivet estate files of one operator") }

    /// The HMAC key that seals the backups of an estate with several operators, who all learn it.
    var sharedSealKey: Secret { derived("trivet estate files") }

    private func derived(_ purpose: String) -> Secret {
        Secret(KeyedHash.hex(of: purpose, key: Array(line.reveal().utf8)))
    }
}
