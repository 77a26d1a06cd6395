import Escaping
import Trust

/// The estate's directory, as read from a backup.
struct RecoveredEstate: Sendable {
    /// The file contents, by relative path.
    var files: [String: String] = [:]
    /// Whether the files are verified to be as an operator applied them. If not, root on a host may have changed them.
    let isSealed: Bool
    /// The unverified files that could control local programs. They get the suffix `.from-backup` until they are
    /// reviewed.
    private(set) var aside: [String] = []

    init(_ saved: [String: String], seal: EstateSeal) {
        isSealed = seal.isValid(for: saved)
        for (path, text) in saved.sorted(by: { $0.key < $1.key }) where path != EstateSeal.name {
            let parts = path.splitBytes(at: "/").filter { $0 != "." }
            guard Paths.staysInside(path), !parts.isEmpty else { continue }
            let place = parts.joined(separator: "/")
            let isAside = !isSealed && Self.controlsLocalPrograms(parts)
            if isAside { aside.append(place) }
            files[isAside ? "\(place).from-backup" : place] = text
        }
    }

    /// The warnings to show the operator if the files could not be verified.
    var warnings: [String] {
        guard !isSealed else { return [] }
        return [
            """
            Trivet cannot verify that these files are as you applied them. An older Trivet or another operator applied them, or \
            somebody changed them on a host. Compare them with your version control before `trivet apply`.
            """
        ]
            + aside.map {
                "\($0) could run commands on this machine, so it was saved as \($0).from-backup. Read it, then rename it."
            }
    }

    /// Whether a file could control programs on this machine. ssh runs commands from `ssh_config`. git runs commands
    /// from a repository's settings, and treats any directory with a `HEAD` as a repository. `recipients.txt`
    /// determines who can decrypt secrets.
    private static func controlsLocalPrograms(_ parts: [String]) -> Bool {
        ["ssh_config", "recipients.txt", "HEAD", ".git"].contains(parts.last)
            || parts.dropLast().contains { $0.hasBytePrefix(".") }
    }
}
