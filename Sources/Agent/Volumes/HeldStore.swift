import FoundationEssentials
import Hosts
import Systems

/// Persists the list of volumes that this host holds across agent restarts.
protocol HeldStore: Sendable {
    /// Returns the stored list, or nil if it is missing or unreadable.
    func read() -> HeldVolumes?
    /// Stores the list. It is on disk when this returns.
    func write(_ held: HeldVolumes) throws
}

struct HeldFile: HeldStore {
    let path: String

    func read() -> HeldVolumes? { HostFile.json(HeldVolumes.self, at: path) }

    func write(_ held: HeldVolumes) throws {
        try HostFile.write(path, Array(try JSONEncoder().encode(held)), mode: "0600", owner: nil, group: nil)
    }
}
