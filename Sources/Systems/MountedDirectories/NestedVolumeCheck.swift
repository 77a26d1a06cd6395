package import EngineTypes
import Escaping
package import Estate
package import Planning

/// Refuses a deployment that would take files from a service, because a directory inside one of its mounted
/// directories gets or loses its own volume. See docs/internals/files.md, "Mounted directories".
package struct NestedVolumeCheck: Sendable {
    private let stack: Stack
    private let design: Design
    /// The deployed services of the stack.
    private let services: [Docker.Service]

    package init(_ stack: Stack, in design: Design, services: [Docker.Service]) {
        self.stack = stack
        self.design = design
        self.services = services.filter { $0.spec.labels?[Labels.stack] == stack.name }
    }

    package func obstacles(_ hosts: any HostAccess) async throws -> [Failure] {
        var obstacles: [Failure] = droppedMounts
        for volume in stack.volumes {
            for place in (volume.nested ?? [:]).keys.sorted() where mayBeInUse(place, of: volume) {
                obstacles += try await hiddenFiles(at: place, of: volume, hosts)
            }
        }
        return obstacles
    }

    /// False if all deployed users of the volume have another mount at this place already.
    private func mayBeInUse(_ place: String, of volume: DeployableVolume) -> Bool {
        var covered: [Bool] = []
        for service in services {
            let targets: [String] = service.mounts.map { ImageVolume.clean($0.target ?? "") }
            for (mount, target) in zip(service.mounts, targets) where mount.source == volume.name {
                covered.append(DeployableVolume.isCovered(Paths.join(target, place), in: target, by: targets))
            }
        }
        return covered.isEmpty || covered.contains(false)
    }

    private func hiddenFiles(at place: String, of volume: DeployableVolume, _ hosts: any HostAccess) async throws
        -> [Failure]
    {
        guard let inner = volume.nested?[place] else { return [] }
        let present: [String: [String]] = await VolumeSeeding.volumes(on: hosts)
        var holders: [String] = present.filter { $0.value.contains(volume.name) }.keys.sorted()
        if design.estate.storage.engine == .ceph { holders = Array(holders.prefix(1)) }
        let path = ListedPath.escape(Array(place.utf8))
        var local: FileListing = [:]
        if let seed = volume.seed, let directories = design.services.localDirectories {
            local = try await directories.list(seed).files.filter { Paths.isWithin($0.key, path) }
        }
        let request = VolumeFilesRequest.unmatched(volume: volume.name, place: path, inner: inner, local: local)
        let old = Quote.shell("\(VolumeConfig.root)/volumes/\(volume.name)/\(place)").visible
        let new = "\(VolumeConfig.root)/volumes/\(inner)"
        var obstacles: [Failure] = []
        for host in holders {
            let found: [String] = try await hosts.volumeFiles(request, on: host, as: [String].self)
            guard !found.isEmpty else { continue }
            let names: [String] = found.prefix(10).map { ListedPath.text(of: $0).visible }
            let list: String = names.joined(separator: ", ") + (found.count > 10 ? " and more" : "")
            let what = "the volume \(inner) would hide files in \(volume.name) that it does not have: \(list)"
            let moving: String =
                present[host]?.contains(inner) == true
                ? "move the files that you need from \(old) to \(new), and delete the others"
                : "run `mv -T \(old) \(new)`"
            let next: String =
                "stop the services that write there with `trivet service pause`. In `trivet host shell \(host)`, "
                + "\(moving). Then run the same command again, and resume the services"
            obstacles.append(Failure(.refused, what, host: host, next: next))
        }
        return obstacles
    }

    /// The errors for services that keep an outer directory, but lose the volume that Trivet has mounted inside it.
    private var droppedMounts: [Failure] {
        let labelled: [Docker.Service] = services.filter { $0.spec.labels?[Labels.nestedVolumes] != nil }
        guard !labelled.isEmpty, let document = try? StackDocument(stack.text.reveal()) else { return [] }
        let directories: [String] = stack.volumes.filter { $0.replacesDirectory == true }.map(\.name)
        var obstacles: [Failure] = []
        for service in labelled {
            let name: String = service.spec.name.trimmingBytePrefix("\(stack.name)_")
            let added: [String] = service.spec.labels?[Labels.nestedVolumes]?.splitBytes(at: " ") ?? []
            let planned: [String: StackDocument.Mount] = document.mounts(of: name, in: stack.name)
            for mount in service.mounts {
                let place = ImageVolume.clean(mount.target ?? "")
                let around: [String] = planned.keys.filter { Paths.isWithin(place, $0) }
                guard let inner = mount.source, added.contains(inner), planned[place] == nil,
                    let nearest = around.max(by: { $0.utf8.count < $1.utf8.count }),
                    case .volume(let outer)? = planned[nearest], directories.contains(outer),
                    service.trivetVolumes.contains(outer)
                else { continue }
                let what = "\(service.spec.name) would lose the files in \(place.visible), which are in \(inner)"
                let next = "add a mount of that directory at \(place.visible) to the `volumes` of \(name)"
                obstacles.append(Failure(.refused, what, next: next))
            }
        }
        return obstacles
    }
}
