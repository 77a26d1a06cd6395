import Escaping
import Trust

/// The operator's directory as a backup holds it.
struct RecoveredEstate: Sendable {
    /// Texts by their paths in the directory.
    var files: [String: String] = [:]
    /// Whether they are as an operator applied them. Otherwise root on a host may have changed them.
    let isSealed: Bool
    /// Those that programs here would obey. They lie beside their places until somebody has read them.
    private(set) var aside: [String] = []

    init(_ saved: [String: String], seal: EstateSeal) {
        isSealed = seal.isValid(for: saved)
        for (path, text) in saved.sorted(by: { $0.key < $1.key }) where path != EstateSeal.name {
            let parts = path.splitBytes(at: "/").filter { $0 != "." }
            guard Paths.staysInside(path), !parts.isEmpty else { continue }
            let place = parts.joined(separator: "/")
            let isAside = !isSealed && Self.isObeyed(parts)
            if isAside { aside.append(place) }
            files[isAside ? "\(place).from-backup" : place] = text
        }
    }

    /// What the operator must know before going on.
    var warnings: [String] {
        guard !isSealed else { return [] }
        return [
            """
            Nothing proves that these files are as you applied them: an older Trivet or another operator applied them, or \
            somebody changed them on a host. Compare them with your version control before `trivet apply`.
            """
        ]
            + aside.map {
                "\($0) could run commands here: it lies there as \($0).from-backup. Read it, then rename it."
            }
    }

    /// ssh runs what `ssh_config` says, git what the settings of a repository say, and it takes any directory with a `HEAD` for
    /// one. For whom `recipients.txt` names secrets are encrypted.
    private static func isObeyed(_ parts: [String]) -> Bool {
        ["ssh_config", "recipients.txt", "HEAD", ".git"].contains(parts.last)
            || parts.dropLast().contains { $0.hasBytePrefix(".") }
    }
}
