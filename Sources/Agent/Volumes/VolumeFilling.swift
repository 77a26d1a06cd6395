import Estate
import Planning
import Systems

/// Lets a copy have a volume that nobody uses: it is made where the estate wants it, and no container gets it meanwhile.
struct VolumeFilling: Sendable {
    let reader: VolumeReader
    let journal: Journal

    private var files: VolumeFiles { reader.files }

    /// Asked again before each pass of a copy. What is not asked again is let go as soon as no copy runs.
    ///
    /// - Returns: where the volume lies.
    func begin(_ name: String) async throws -> String {
        let config = try files.config()
        let seen = await reader.estate()
        // An exclusive volume's gate knows of other hosts though they are silent.
        let counted = seen.missing.filter { host, _ in
            host == reader.host || (config.engine == .ceph && !config.isExclusive(name))
        }
        if let (host, why) = counted.min(by: { $0.key < $1.key }) {
            throw Planning.Failure(
                .refused,
                "\(host) cannot say whether it uses the volume \(name)",
                words: why,
                next: "`trivet status` tells what is wrong there"
            )
        }
        let place = reader.place(config)
        let users = seen.volumes.filter { $0.name == name && $0.host == place }.flatMap(\.users)
        if let refusal = VolumeStatus.refusal(of: name, usedBy: users, countsStopped: false) { throw refusal }
        if try await !files.exists(name, within: 10) {
            guard let entry = config.volumes[name] else {
                throw Planning.Failure(
                    .invalid,
                    "there is no volume \(name), and none of the estate's stacks has it",
                    next: "trivet volume list; after a change of the estate file: trivet apply"
                )
            }
            try await files.make(name, quota: entry.quota, within: 30)
        }
        try await reader.keeper.reserve(name)
        return config.path(of: name)
    }

    /// - Parameter detail: what was copied; nil when that did not come to its end.
    func end(_ name: String, who: String, detail: String?) async throws {
        try await reader.keeper.unmount(name, id: HeldVolumes.copy)
        guard let detail else { return }
        await journal.note(who: who, what: JournalEntry.What.volumeFilled, subject: name, detail: detail)
    }
}
