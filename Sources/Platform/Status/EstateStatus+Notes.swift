import Estate
import FoundationEssentials
import Systems

extension EstateStatus {
    /// Warnings about conditions that will become problems if they are ignored.
    package var notes: [String] {
        let updates = hosts.compactMap { $0.updates?.note(of: $0.name, now: at) }
        // Every host reports the notes that concern the whole estate.
        let reported: [String] = hosts.flatMap { $0.healthReports.flatMap(\.notes) }
        let others = reported.unique + (storage?.remarks ?? [])
        guard let storage, let fullness = storage.fullness, let day = storage.fullAt else { return others + updates }
        return others + updates + [
            "Ceph is \(Int(fullness * 100)) % full; at the current rate it will stop accepting writes on \(DayFormat.day(day))"
        ]
    }

    /// Tells the operator of one or two servers how to survive the loss of one.
    package var wayToFaultTolerance: String? {
        let logins: String = hosts.count == 1 ? "LOGIN LOGIN" : "LOGIN"
        guard hosts.count < StorageEngine.minimumHosts else { return nil }
        return "For failover to other servers, run `trivet host add \(logins)` and `trivet apply`."
    }

    /// Returns a warning for each version that hosts run instead of the operator's.
    package func versionNotes(operatorVersion: String) -> [String] {
        Set(hosts.compactMap(\.agent)).subtracting([operatorVersion]).sorted().map { version in
            let names = hosts.filter { $0.agent == version }.map(\.name)
            return "\(names.joined(separator: ", ")) \(names.count == 1 ? "runs" : "run") Trivet \(version), and this "
                + "machine has \(operatorVersion). `trivet apply` upgrades older hosts, and refuses newer ones."
        }
    }
}
