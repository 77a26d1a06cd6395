package import Estate
import Planning

/// An HMAC that proves that the estate's files in a backup are the ones that an operator applied. Root on any host
/// could alter the backed-up files, but no host has the key for this seal.
package struct EstateSeal: Sendable {
    /// The name of the file in a backup that holds the HMAC of the estate's files.
    package static let name = "estate.seal"
    private static let secret = SecretStore.ownPrefix + "estate-seals"

    private let keys: [String]

    /// Creates the seal that only the owner of the recovery sheet can make.
    package init(_ line: RecoveryKey) { keys = [line.sealKey.reveal()] }

    /// Creates the seal that everybody can make who has ever been an operator beside the owner of the recovery sheet.
    package init(sharedBy line: RecoveryKey) { keys = [line.sharedSealKey.reveal()] }

    /// Loads the HMAC keys that authenticate backed-up estate files, one for each recovery sheet registered with
    /// ``share(_:in:)``. Returns nil if there are none.
    package init?(_ secrets: [String: Secret]) {
        guard let text = secrets[Self.secret]?.reveal() else { return nil }
        keys = text.split(separator: "\n").map(String.init)
    }

    /// Stores a recovery sheet's shared key in the secrets, so that all operators compute the same `estate.seal`
    /// file. Otherwise each operator's plan would rewrite that file.
    ///
    /// - Returns: whether the key was new.
    package static func share(_ line: RecoveryKey, in store: SecretStore) async throws -> Bool {
        let key = line.sharedSealKey.reveal()
        let known = EstateSeal(try await store.load())?.keys ?? []
        guard !known.contains(key) else { return false }
        try await store.set(secret, Secret((known + [key]).joined(separator: "\n")))
        return true
    }

    /// Computes the content of `estate.seal`: an HMAC of the estate's files under each key, one per line.
    ///
    /// - Parameter files: the file contents by path. An existing seal file is ignored.
    package func text(of files: [String: String]) -> String {
        // Include the lengths in the hashed data, so that moving text from one file to the next changes the HMAC.
        let all = files.filter { $0.key != Self.name }.sorted { $0.key < $1.key }.map { path, text in
            "\(path.utf8.count) \(path) \(text.utf8.count) \(text)"
        }.joined()
        return keys.map { KeyedHash.hex(of: all, key: Array($0.utf8)) }.joined(separator: "\n")
    }

    /// Whether the files include an `estate.seal` whose HMAC matches their content, which proves that they are
    /// unaltered.
    package func isValid(for files: [String: String]) -> Bool {
        let own = text(of: files).split(separator: "\n")
        return files[Self.name]?.split(separator: "\n").contains { own.contains($0) } ?? false
    }
}
