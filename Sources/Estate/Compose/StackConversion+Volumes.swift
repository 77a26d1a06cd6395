import Escaping

/// The named volumes of a Compose file.
package struct StackVolumes {
    package var rendered: [String: YAMLValue] = [:]
    /// The volumes that Trivet manages, keyed by their names in the Compose file.
    var own: [String: DeployableVolume] = [:]
}

extension StackConversion {
    package static let driver = "trivet"
    private static let options = ["quota"]

    /// Converts the top-level `volumes`. A volume gets Trivet's driver unless it names another driver or has options
    /// for Docker's local driver.
    func volumes(_ cursor: Cursor?) -> StackVolumes {
        var own: [String: DeployableVolume] = [:]
        let rendered = declarations(
            cursor,
            of: "volume",
            known: ["driver", "driver_opts", "external", "labels", "name"]
        ) {
            name,
            mapping in
            if let external = external(name, mapping) { return external }
            var volume = YAMLValue.mapping([])
            volume["name"] = mapping["name"]?.value(.text)
            volume["driver"] = mapping["driver"]?.value(.text)
            volume["driver_opts"] = mapping["driver_opts"]?.options()
            if isOwn(volume) {
                own[name] = adopt(name, volume, mapping)
                volume["driver"] = .text(Self.driver)
                volume["driver_opts"] = nil
            } else {
                checkForeign(volume, mapping)
            }
            volume["labels"] = mapping["labels"]?.value(.labels)
            return volume
        }
        return StackVolumes(rendered: rendered, own: own)
    }

    /// Validates a volume that uses Docker's local driver. It is not converted, because a new Trivet volume would lack
    /// its existing data.
    private func checkForeign(_ volume: YAMLValue, _ mapping: MappingCursor) {
        guard volume["driver"]?.text ?? "local" == "local" else { return }
        let options = volume["driver_opts"]
        if options?.entries.isEmpty ?? true {
            mapping["driver"]?.note("this volume stays on one host, and its services stay with it")
        }
        guard let device = Self.boundPath(of: volume), !Paths.isAbsolute(device) else { return }
        (mapping["driver_opts"]?.mappingValue("device") ?? mapping["driver_opts"])?.fault(
            "`\(device)` is a path on this machine, but the service runs on the hosts",
            "remove `driver_opts` to let Trivet manage the volume, or use an absolute path on the hosts"
        )
    }

    /// Returns the path that a volume of Docker's local driver binds, if any.
    static func boundPath(of volume: YAMLValue) -> String? {
        let options = volume["driver_opts"]
        let isBind = options?["o"]?.text?.split(separator: ",").contains { $0 == "bind" || $0 == "rbind" } ?? false
        return isBind ? options?["device"]?.text : nil
    }

    private func isOwn(_ volume: YAMLValue) -> Bool {
        let driver = volume["driver"]?.text ?? ""
        let options = volume["driver_opts"]?.entries ?? []
        return driver == Self.driver || driver.isEmpty && options.allSatisfy { Self.options.contains($0.key) }
    }

    /// Builds the settings of a Trivet-managed volume. The estate file takes precedence over the Compose file.
    private func adopt(_ name: String, _ volume: YAMLValue, _ mapping: MappingCursor) -> DeployableVolume {
        let spec = spec.volumes.first { $0.name == name } ?? VolumeSpec(name: name)
        let quota = mapping["driver_opts"].flatMap { self.quota(volume, $0) }
        let full = volume["name"]?.text ?? "\(self.spec.name)_\(name)"
        if !Names.isVolume(full) {
            mapping["name"]?.fault(
                "`\(full)` is not a valid name for a Trivet volume",
                "use letters, digits, `-`, `_` and `.` without a Swarm template, or remove `name`"
            )
        }
        noteAdoption(mapping, of: full, isNew: volume["driver"]?.text != Self.driver)
        noteLimits(spec)
        return DeployableVolume(
            name: full,
            quota: spec.quota ?? quota,
            exclusive: spec.exclusive,
            snapshots: spec.snapshots
        )
    }

    private func quota(_ volume: YAMLValue, _ cursor: Cursor) -> Int? {
        let options = volume["driver_opts"]
        for option in options?.entries ?? [] where !Self.options.contains(option.key) {
            (cursor.mappingValue(option.key) ?? cursor).fault(
                "the driver `\(Self.driver)` has no option `\(option.key)`",
                Spelling.remedy(for: option.key, among: Self.options)
            )
        }
        guard let text = options?["quota"]?.text else { return nil }
        if let diagnosis = VolumesReader.diagnosis(withQuota: text) {
            (cursor.mappingValue("quota") ?? cursor).fault(diagnosis.problem, diagnosis.remedy)
        }
        return ByteCount.parse(text)
    }

    private func noteAdoption(_ mapping: MappingCursor, of name: String, isNew: Bool) {
        let made = isNew ? "converted to `driver: \(Self.driver)`: " : ""
        let text: String
        switch estate.storage.engine {
        case .directory where estate.hosts.count > 1:
            text = "without Ceph, this volume stays on one host, and its services stay with it"
        case .directory where isNew: text = "the volume is stored in `/srv/trivet/volumes/\(name)`"
        case .ceph where isNew: text = "the volume's data follows the service from host to host"
        case .ceph, .directory: return
        }
        faults.note(made + text, path: mapping.path, at: mapping.position)
    }

    /// Notes that snapshots and quotas wait for Ceph. They are no error, because the same file grows to three hosts.
    func noteLimits(_ volume: VolumeSpec) {
        guard estate.storage.engine == .directory else { return }
        if volume.snapshots != nil {
            note(inEstate: "volumes.\(volume.name).snapshots", "no snapshots are taken until the estate has Ceph")
        }
        if volume.quota != nil {
            note(inEstate: "volumes.\(volume.name).quota", "not enforced until the estate has Ceph")
        }
    }

    /// Reports volumes that the estate file configures, but that are missing from the Compose file or not managed by
    /// Trivet.
    func checkSpecs(_ volumes: StackVolumes) {
        for volume in spec.volumes where volumes.own[volume.name] == nil {
            let path = "volumes.\(volume.name)"
            if let declared = volumes.rendered[volume.name] {
                guard let (reason, remedy) = Self.foreign(declared) else { continue }
                fault(inEstate: path, "`\(volume.name)` is not managed by Trivet: \(reason)", remedy)
            } else {
                let known = volumes.rendered.keys.sorted()
                let remedy =
                    known.isEmpty
                    ? "add `volumes: { \(volume.name): {} }` at the top level of \(spec.compose)"
                    : Spelling.remedy(for: volume.name, among: known)
                fault(inEstate: path, "`\(spec.compose)` has no volume `\(volume.name)`", remedy)
            }
        }
    }

    private static func foreign(_ volume: YAMLValue) -> (reason: String, remedy: String)? {
        let remedy = "remove it here, or in the Compose file "
        if volume["external"] != nil {
            return ("it is `external`", remedy + "remove `external` so that the stack creates its own volume")
        }
        if let driver = volume["driver"]?.text, !driver.isEmpty {
            return ("its driver is `\(driver)`", remedy + "set `driver: \(Self.driver)`")
        }
        return volume["driver_opts"].map { _ in
            ("its `driver_opts` are for Docker's local driver", remedy + "remove `driver_opts`")
        }
    }
}
