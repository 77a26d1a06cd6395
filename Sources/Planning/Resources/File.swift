import Crypto
import Escaping
package import Estate

/// A file whose entire content, mode and owner Trivet manages.
package struct File: ResourceValue {
    package static let kind = "file"

    package struct Observed: Codable, Sendable, Equatable {
        package var exists: Bool
        /// The permissions in octal, such as `0644`.
        package var mode: String
        package var owner: String
        package var group: String
        /// The SHA-256 of the file's content, in hex.
        package var digest: String
        /// The file's content, or nil if it is large, is not text, or may contain a secret.
        package var text: String?

        package init(
            exists: Bool,
            mode: String = "",
            owner: String = "",
            group: String = "",
            digest: String = "",
            text: String? = nil
        ) {
            self.exists = exists
            self.mode = mode
            self.owner = owner
            self.group = group
            self.digest = digest
            self.text = text
        }
    }

    package var path: String
    package var content: SealedText
    package var mode: String
    package var owner = "root"
    package var group: String
    /// A command that must succeed before new content is written. If it fails, the previous file stays.
    package var check: Command?

    package init(
        _ path: String,
        _ content: SealedText,
        mode: String = "0644",
        group: String = "root",
        check: Command? = nil
    ) {
        self.path = path
        self.content = content
        self.mode = mode
        self.group = group
        self.check = check
    }

    package var name: String { path }
    package var isRetirable: Bool { true }
    package var digest: String { Digest.sha256(content.reveal()) }

    package func change(from observed: Observed, in context: PlanContext) -> Change? {
        guard observed.exists else {
            let diff = content.hasSecrets ? [] : Diff.lines(from: "", to: content.shown)
            return Change(.create, "create", details: content.hasSecrets ? ["its content is secret"] : [], diff: diff)
        }
        var details: [String] = []
        if observed.mode != mode { details.append("mode \(observed.mode) → \(mode)") }
        if observed.owner != owner || observed.group != group {
            details.append("owner \(observed.owner):\(observed.group) → \(owner):\(group)")
        }
        guard observed.digest != digest else {
            return details.isEmpty ? nil : Change(.change, "change", details: details, isOfContent: false)
        }
        // Show a diff only for world-readable files, because the old content of others may include a secret.
        if let text = observed.text, !content.hasSecrets, !observed.mode.hasSuffix("0") {
            return Change(.change, "change", details: details, diff: Diff.lines(from: text, to: content.shown))
        }
        return Change(.change, "change", details: details + ["its content changes"])
    }
}

/// Hash functions for strings.
package enum Digest {
    /// SHA-256 in lower-case hex.
    package static func sha256(_ text: String) -> String { hex(SHA256.hash(data: Array(text.utf8))) }

    /// Hashes a password in the format of MariaDB's `mysql_native_password`.
    package static func nativePassword(_ password: String) -> String {
        let once = Array(Insecure.SHA1.hash(data: Array(password.utf8)))
        return "*" + hex(Insecure.SHA1.hash(data: once)).uppercased()
    }

    package static func hex(_ bytes: some Sequence<UInt8>) -> String { Digits.hex(bytes) }
}
