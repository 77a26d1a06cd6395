import FoundationEssentials
import Hosts
import Logging

/// The members that may have restarted the database cluster since this host's member was last synced.
///
/// Such a member accepts writes alone until others join it, so the others must not continue without it. A file keeps
/// the names across restarts of the agent and of the host.
struct FounderRecord {
    private let path: String
    private(set) var names: Set<String>
    /// The names in the file, which differ after a failed write.
    private var saved: Set<String>

    init(path: String) {
        self.path = path
        names = HostFile.json(Set<String>.self, at: path) ?? []
        saved = names
    }

    mutating func add(_ founders: some Sequence<String>) { save(names.union(founders)) }
    mutating func remove(_ founders: Set<String>) { save(names.subtracting(founders)) }

    /// A failure is only logged, because one full disk must not prevent the recovery of the other members. The next call
    /// tries again.
    private mutating func save(_ new: Set<String>) {
        names = new
        guard new != saved else { return }
        var isWritten = false
        Logger.agent.attempt("recording which member restarts the database cluster") { [path] in
            try HostFile.write(path, Array(try JSONEncoder().encode(new.sorted())), owner: nil, group: nil)
            isWritten = true
        }
        if isWritten { saved = new }
    }
}
