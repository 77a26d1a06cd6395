import Escaping
import Trust

/// The estate's directory, as read from a backup.
struct RecoveredEstate: Sendable {
    /// The people who can have written the files, according to their seal.
    enum Origin: Sendable {
        /// Only the owner of the recovery sheet.
        case owner
        /// Any operator, including one who has been removed.
        case anyOperator
        /// Anybody who can write to the backups, such as root on a host.
        case unknown
    }

    /// The file contents in the format of `StoredFile`, by relative path.
    var files: [String: String] = [:]
    let origin: Origin
    /// The unverified files that could control local programs. They get the suffix `.from-backup` until they are
    /// reviewed.
    private(set) var aside: [String] = []

    init(_ saved: [String: String], line: RecoveryKey) {
        if EstateSeal(line).isValid(for: saved) {
            origin = .owner
        } else {
            origin = EstateSeal(sharedBy: line).isValid(for: saved) ? .anyOperator : .unknown
        }
        for (path, text) in saved.sorted(by: { $0.key < $1.key }) where path != EstateSeal.name {
            let parts = path.splitBytes(at: "/").filter { $0 != "." }
            guard Paths.staysInside(path), !parts.isEmpty else { continue }
            let place = parts.joined(separator: "/")
            let isAside = origin != .owner && Self.controlsLocalPrograms(parts)
            if isAside { aside.append(place) }
            files[isAside ? "\(place).from-backup" : place] = text
        }
    }

    /// The warnings to show the operator if the files could not be verified.
    var warnings: [String] {
        guard origin != .owner else { return [] }
        let cause: String =
            origin == .anyOperator
            ? "No host has changed them, but any present or former operator can make their seal."
            : "An older Trivet or another operator applied them, or somebody changed them on a host."
        let warning = """
            Trivet cannot verify that these files are as you applied them. \(cause) \
            Compare them with your version control before `trivet apply`.
            """
        return [warning]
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
