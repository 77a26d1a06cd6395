/// Parses the settings under a stack's `volumes:` key in the estate file.
enum VolumesReader {
    static func read(_ cursor: Cursor) -> [VolumeSpec] {
        let volumes = (cursor.mapping("`volumes: { pages: { quota: 20G } }`")?.entries ?? []).compactMap(volume)
        return volumes.sorted { $0.name < $1.name }
    }

    private static func volume(_ entry: MappingCursor.Entry) -> VolumeSpec? {
        let known = ["quota", "exclusive", "snapshots"]
        guard let mapping = entry.value.mapping("`\(entry.key): { quota: 20G }`", known: known) else { return nil }
        return VolumeSpec(
            name: entry.key,
            quota: mapping["quota"].flatMap(quota),
            exclusive: mapping["exclusive"]?.flag() ?? true,
            snapshots: mapping["snapshots"].flatMap(snapshots)
        )
    }

    static func quota(_ cursor: Cursor) -> Int? {
        guard let text = cursor.text("a size such as `quota: 20G`") else { return nil }
        if let diagnosis = diagnosis(withQuota: text) {
            cursor.report(diagnosis)
            return nil
        }
        return ByteCount.parse(text)
    }

    /// Returns the reason why a quota is invalid, or nil if it is valid.
    static func diagnosis(withQuota text: String) -> Diagnosis? {
        guard let bytes = ByteCount.parse(text) else {
            return Diagnosis(problem: "`\(text)` is not a size", remedy: "use a size such as `20G`")
        }
        return bytes < minimumQuota
            ? Diagnosis(
                problem: "`\(text)` is too small for a volume quota",
                remedy: "use at least `1M`, such as `20G`"
            )
            : nil
    }

    private static let minimumQuota = 1024 * 1024

    private static func snapshots(_ cursor: Cursor) -> SnapshotSchedule? {
        let example = "`snapshots: { every: 1h, keep: 24 }`"
        guard let mapping = cursor.mapping(example, known: ["every", "keep"]) else { return nil }
        let every = mapping.require("every", "add \(example)")?
            .seconds("a duration of a minute or more, such as `every: 1h`", as: "a valid snapshot interval", least: 60)
        let form = "a number from 1 to \(maximumSnapshots), such as `keep: 24`"
        let keep = mapping.require("keep", "add \(example)")?
            .number(form, as: "a valid number of snapshots to keep", in: 1...maximumSnapshots)
        guard let every, let keep else { return nil }
        return SnapshotSchedule(every: every, keep: keep)
    }

    /// The maximum number of scheduled snapshots per volume. Ceph allows 100 (`mds_max_snaps_per_dir`), and the rest
    /// are reserved for manual snapshots.
    private static let maximumSnapshots = 90
}
