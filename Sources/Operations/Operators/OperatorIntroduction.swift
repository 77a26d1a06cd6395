import Escaping
import FoundationEssentials
import Hosts
import Planning
import Trust

/// The public keys of a person who wants to become an operator.
package enum OperatorIntroduction {
    /// Creates the `age` key if it is missing, and returns the command with which an operator admits both keys.
    ///
    /// - Parameter sshKey: the public key or its file. It defaults to the first that `ssh` would offer.
    package static func command(name: String, sshKey: String?) async throws -> String {
        var given = sshKey
        if given == nil { given = await usualSSHKey() }
        guard let given else {
            let next = "create one with `ssh-keygen -t ed25519`, or name it with --ssh-key"
            throw Failure(.invalid, "this machine has no public SSH key in its agent or in ~/.ssh", next: next)
        }
        let login = try await PublicSSHKey(given)
        let key = OperatorKey()
        try await key.create()
        let words = [name, "--age-key", try await key.recipient(), "--ssh-key", login.text]
        return "trivet operator add " + words.map(Quote.shell).joined(separator: " ")
    }

    private static func usualSSHKey() async -> String? {
        if let listed = try? await Shell.run(Command("ssh-add", ["-L"], timeout: 10)), listed.succeeded {
            return listed.lines.first
        }
        let home = ProcessInfo.processInfo.environment["HOME"] ?? "/root"
        return ["ed25519", "ed25519_sk", "ecdsa", "ecdsa_sk", "rsa"].map { "\(home)/.ssh/id_\($0).pub" }.first(
            where: HostFile.exists
        )
    }
}
