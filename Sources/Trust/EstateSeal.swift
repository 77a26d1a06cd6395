import Crypto
package import Estate
import Planning

/// An HMAC that proves that the estate's files in a backup are the ones that an operator applied. Root on any host
/// could alter the backed-up files, but no host has the key for this seal.
package struct EstateSeal: Sendable {
    /// The file name of the seal in a backup.
    package static let name = "estate.seal"
    private static let secret = SecretStore.ownPrefix + "estate-seals"

    private let keys: [String]

    package init(_ line: RecoveryKey) { keys = [line.sealKey.reveal()] }

    /// Loads the seal keys of all recovery sheets registered with ``share(_:in:)``. Returns nil if there are none.
    package init?(_ secrets: [String: Secret]) {
        guard let text = secrets[Self.secret]?.reveal() else { return nil }
        keys = text.split(separator: "\n").map(String.init)
    }

    /// Adds a recovery sheet's seal key to the secrets, so that all operators produce the same seal. Otherwise each
    /// operator's plan would change it again.
    ///
    /// - Returns: whether the key was new.
    package static func share(_ line: RecoveryKey, in store: SecretStore) async throws -> Bool {
        let key = line.sealKey.reveal()
        let known = EstateSeal(try await store.load())?.keys ?? []
        guard !known.contains(key) else { return false }
        try await store.set(secret, Secret((known + [key]).joined(separator: "\n")))
        return true
    }

    /// Computes the seal, with one line for each key.
    ///
    /// - Parameter files: the file contents by path. An existing seal file is ignored.
    package func text(of files: [String: String]) -> String {
        // Include the lengths, so that moving text from one file to the next changes the seal.
        let all = files.filter { $0.key != Self.name }.sorted { $0.key < $1.key }.map { path, text in
            "\(path.utf8.count) \(path) \(text.utf8.count) \(text)"
        }.joined()
        return keys.map { key in
            Digest.hex(
                HMAC<SHA256>.authenticationCode(for: Array(all.utf8), using: SymmetricKey(data: Array(key.utf8)))
            )
        }.joined(separator: "\n")
    }

    /// Whether the files include a seal that matches their content.
    package func isValid(for files: [String: String]) -> Bool {
        let own = text(of: files).split(separator: "\n")
        return files[Self.name]?.split(separator: "\n").contains { own.contains($0) } ?? false
    }
}
