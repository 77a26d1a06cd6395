import Crypto
import Estate
import Planning
import Systems

/// The key with which hosts sign invitations, sessions and passes. Passkeys do not depend on it.
///
/// An estate starts with a key that is derived from its seed. Each replacement is random, so an earlier copy of the
/// secrets does not reveal it.
package struct LoginKey: Sendable {
    static let secret = SecretStore.ownPrefix + "login-key"

    private let key: Secret

    /// Stores a new key, which `trivet apply` then sends to the hosts.
    ///
    /// - Returns: the new key, and the stored value to pass to ``restore(_:in:)`` if the change is abandoned.
    @discardableResult
    package static func replace(in store: SecretStore) async throws -> Replacement {
        let new = Secret.random()
        var previous: Secret?
        try await store.update { previous = $0.updateValue(new, forKey: secret) }
        return Replacement(key: LoginKey(key: ConsoleSystem.signingKey(from: new)), previous: previous)
    }

    package struct Replacement: Sendable {
        package let key: LoginKey
        fileprivate let previous: Secret?
    }

    /// Undoes a replacement that no host has received.
    package static func restore(_ replacement: Replacement, in store: SecretStore) async throws {
        try await store.update { $0[secret] = replacement.previous }
    }

    /// Whether an agent signed this probe pass, in the form `COOKIE=EXPIRY.SIGNATURE`, with this key.
    package func hasSigned(probePass cookie: String, for name: String) -> Bool {
        let words = cookie.split(separator: "=").last?.split(separator: ".") ?? []
        guard words.count == 2 else { return false }
        return KeyedHash.hex(of: "probe \(name) \(words[0])", key: Array(key.reveal().utf8)) == words[1]
    }
}

extension Secret {
    /// Returns 256 random bits in hexadecimal.
    static func random() -> Secret { Secret(Digest.hex(P256.Signing.PrivateKey().rawRepresentation)) }
}
