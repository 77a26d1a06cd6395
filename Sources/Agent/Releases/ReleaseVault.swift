import Crypto
import EngineTypes
import Engines
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// Stores the services of earlier releases in Swarm configs. They are encrypted, because their variables may hold
/// secrets, and Swarm's own secrets cannot be read back.
struct ReleaseVault: Sendable {
    /// Swarm limits a config to 500 kB.
    private static let pieceSize = 400_000

    let docker: Docker.Client
    let keyPath: String

    /// Stores the services that a release replaces.
    func save(_ specs: ReleaseSpecs, for release: Release) async throws {
        let sealed: [UInt8] = Array(try seal(try JSONEncoder().encode(specs)))
        let prefix = "trivet_specs_\(Planning.Digest.sha256(release.stack).prefix(12))_\(release.number)_"
        // An announcement that failed halfway may have left configs with this number.
        try await remove(release.number, of: release.stack)
        for (index, start) in stride(from: 0, to: sealed.count, by: Self.pieceSize).enumerated() {
            try await docker.create(
                config: "\(prefix)\(index)",
                Array(sealed[start...].prefix(Self.pieceSize)),
                labels: .object([Labels.releaseSpecs: .string("\(release.stack)/\(release.number)")])
            )
        }
    }

    /// Returns the services that a release has replaced.
    func specs(replacedBy release: Release) async throws -> ReleaseSpecs {
        let pieces = try await docker.numbered(labelled: Self.label(release.number, of: release.stack))
        guard let json = open(Data(pieces.flatMap(\.content))) else {
            throw Planning.Failure(
                .refused,
                "the services of release \(release.previous ?? 0) of \(release.stack) cannot be read",
                words: pieces.isEmpty ? "their record is missing" : "this host's key does not open their record",
                next: "put the earlier version into the stack's files, and run `trivet deploy \(release.stack)`"
            )
        }
        return try JSONDecoder().decode(ReleaseSpecs.self, from: json)
    }

    func remove(_ number: Int, of stack: String) async throws {
        for name in try await docker.configs(labelled: Self.label(number, of: stack)).keys.sorted() {
            try await docker.remove(config: name)
        }
    }

    func seal(_ content: Data) throws -> Data { try ChaChaPoly.seal(content, using: key()).combined }

    func open(_ sealed: Data) -> Data? { try? ChaChaPoly.open(ChaChaPoly.SealedBox(combined: sealed), using: key()) }

    private func key() throws -> SymmetricKey {
        guard let secret = HostFile.text(keyPath) else {
            throw Planning.Failure(.refused, "this host lacks the key of the releases", next: "trivet apply")
        }
        return SymmetricKey(data: SHA256.hash(data: Data(secret.utf8)))
    }

    private static func label(_ number: Int, of stack: String) -> String {
        "\(Labels.releaseSpecs)=\(stack)/\(number)"
    }
}
