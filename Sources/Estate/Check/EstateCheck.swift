/// Everything `trivet check` has to say of an estate.
package struct CheckResult: Sendable, Equatable {
    /// Nil when there is any fault in the estate file.
    package var estate: Estate?
    /// Those without faults, sorted by name; secrets whose values were not given have stand-ins.
    package var stacks: [Stack]
    /// Of all files: the estate file's first.
    package var faults: [Fault]
    package var notes: [Note]
    package var secretUses: [SecretUse]
}

package enum EstateCheck {
    /// Reads the estate and all its Compose files. With `secretNames`, a `!secret` that is not among them is a fault.
    package static func check(
        estateText: String,
        file: String,
        files: FileSource,
        secretNames: Set<String>?,
        values: [String: Secret] = [:]
    ) -> CheckResult {
        let parsed = EstateReader.readDraft(estateText, file: file)
        let reading = parsed.reading
        var faults = reading.faults
        if let secretNames {
            faults += reading.secretUses.filter { !secretNames.contains($0.name) }.map {
                $0.missing(among: secretNames)
            }
            faults.sort { ($0.line ?? 0, $0.column ?? 0) < ($1.line ?? 0, $1.column ?? 0) }
        }
        var result = CheckResult(
            estate: reading.value,
            stacks: [],
            faults: faults,
            notes: reading.notes,
            secretUses: reading.secretUses
        )
        // An estate with faults is still good enough to find those of its stacks.
        guard let estate = reading.value ?? parsed.draft else { return result }
        result.faults += missingRootCertificate(of: estate, files: files, places: reading.places)
        let standIns = Dictionary(reading.secretUses.map { ($0.name, Secret("secret-\($0.name)")) }) { first, _ in first
        }
        for stack in estate.stacks where !stack.compose.isEmpty {
            let compose = ComposeReader.read(
                stack: stack,
                of: estate,
                files: files,
                secrets: standIns.merging(values) { $1 },
                places: reading.places
            )
            result.stacks += compose.stack.map { [$0] } ?? []
            result.faults += compose.faults
            result.notes += compose.notes
        }
        let made = Set(result.stacks.flatMap(\.networks))
        for index in result.stacks.indices { result.stacks[index].proxyNetworks.removeAll(where: made.contains) }
        result.faults += doubled(result.stacks, places: reading.places)
        result.faults += jobs(of: estate, result.stacks, places: reading.places)
        result.faults += unused(of: estate, result.stacks, places: reading.places)
        if estate.storage.engine == .ceph { result.faults += borrowed(result.stacks) }
        return result
    }

    private static func missingRootCertificate(of estate: Estate, files: FileSource, places: Places) -> [Fault] {
        guard let root = estate.edge.acme?.root, (try? files.read(root)) ?? nil == nil else { return [] }
        let remedy = "write the path of a PEM file, beside the estate file or absolute"
        return [places.fault(at: "edge.acme.root", "there is no file `\(root)`", remedy)]
    }

    private static func jobs(of estate: Estate, _ stacks: [Stack], places: Places) -> [Fault] {
        let known = stacks.flatMap { stack in stack.services.map { "\(stack.name)/\($0.name)" } }
        // A stack with faults may have the service all the same.
        let unread = Set(estate.stacks.map(\.name)).subtracting(stacks.map(\.name))
        return estate.jobs.compactMap { job in
            let name = "\(job.stack)/\(job.service)"
            guard !known.contains(name), !unread.contains(job.stack) else { return nil }
            return places.fault(
                at: "jobs.\(job.name).run",
                "there is no service `\(name)`",
                known.isEmpty ? "add its stack" : Spelling.remedy(for: name, among: known)
            )
        }
    }

    /// Two stacks may come to one volume, by `name:` or by the underscores of their names.
    private static func doubled(_ stacks: [Stack], places: Places) -> [Fault] {
        var owners: [String: String] = [:]
        return stacks.flatMap { stack in
            stack.volumes.compactMap { volume in
                guard let other = owners[volume.name] else {
                    owners[volume.name] = stack.name
                    return nil
                }
                return places.fault(
                    at: "stacks.\(stack.name)",
                    "its volume `\(volume.name)` is already a volume of `\(other)`",
                    "name one of them otherwise, or make it `external: true` in one of the two"
                )
            }
        }
    }

    /// A port that is open for nobody is a slip, or left over from a stack that went.
    private static func unused(of estate: Estate, _ stacks: [Stack], places: Places) -> [Fault] {
        let services = stacks.flatMap(\.services)
        // A stack with faults may publish it all the same.
        guard stacks.count == estate.stacks.count, !services.contains(where: \.hasHostNetwork) else { return [] }
        return estate.network.open.filter { open in
            !services.contains { $0.fixedPorts.contains(where: open.overlaps) }
        }.map { open in
            places.fault(
                at: "network.open",
                "no service publishes port \(open)",
                "write `ports: [\"\(open.numbers):…\"]` for the service in its Compose file, or remove the port here"
            )
        }
    }

    /// On CephFS another stack's exclusive volume would be wanted on two hosts; Docker does not tell who only reads.
    private static func borrowed(_ stacks: [Stack]) -> [Fault] {
        let exclusive = stacks.flatMap { stack in
            stack.volumes.filter(\.exclusive).map { ($0.name, stack.name) }
        }
        let owners = Dictionary(exclusive) { first, _ in first }
        return stacks.flatMap(\.externalUses).compactMap { use in
            owners[use.volume].map { owner in
                Fault(
                    file: use.file,
                    line: use.line,
                    column: use.column,
                    path: use.path,
                    problem: "`\(use.volume)` is an exclusive volume of `\(owner)`: the two may run on two hosts",
                    remedy: "put these services into the stack `\(owner)`, or write `exclusive: false` for that volume"
                        + " there if it holds no database, such as SQLite"
                )
            }
        }
    }
}
