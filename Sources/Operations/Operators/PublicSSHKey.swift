import Escaping
import Hosts
import Planning

/// An operator's public SSH key, which `ssh-keygen` has accepted.
struct PublicSSHKey: Sendable, Equatable {
    var type: String
    var base64: String
    /// The fingerprint as sshd logs it, such as `SHA256:…`.
    var fingerprint: String

    /// The key without its comment.
    var text: String { "\(type) \(base64)" }

    /// Reads a key from its text, or from the file of that name.
    init(_ given: String) async throws {
        let content: [UInt8] = try InputLimit.sshKey.read(file: given) ?? Array(given.utf8)
        let lines = String(decoding: content, as: UTF8.self).splitBytes(atAnyOf: "\r\n")
        let words: [String] = lines.first?.splitBytes(atAnyOf: " \t") ?? []
        // The message quotes nothing, because the input may be a private key.
        let invalid = Failure(
            .invalid,
            "the SSH key is not one public key, or a file that contains one",
            next: "use a file such as id_ed25519.pub, or its line, which starts like `ssh-ed25519 AAAA`"
        )
        guard lines.count == 1, words.count >= 2, words[1].hasBytePrefix("AAAA"), !words[0].containsBytes("-cert-")
        else {
            throw invalid
        }
        (type, base64) = (words[0], words[1])
        let result = try await Shell.run(Command("ssh-keygen", ["-l", "-f", "-"], input: "\(type) \(base64)\n"))
        guard result.succeeded, let found = result.output.splitBytes(at: " ").dropFirst().first else { throw invalid }
        fingerprint = found
    }
}
