import FoundationEssentials
import Systems

extension EstateStatus {
    /// What will be a problem one day if nothing is done.
    package var notes: [String] {
        let updates = hosts.compactMap { $0.updates?.note(of: $0.name, now: at) }
        let others = hosts.flatMap { $0.ailments.flatMap(\.notes) } + (storage?.remarks ?? [])
        guard let storage, let fullness = storage.fullness, let day = storage.fullAt else { return others + updates }
        return others + updates + [
            "Ceph is \(Int(fullness * 100)) % full; as it fills now it takes no more on \(SpaceWords.day(day))"
        ]
    }
}
