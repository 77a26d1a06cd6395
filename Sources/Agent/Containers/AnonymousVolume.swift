import Engines
import Planning

/// A volume that Docker has created for one container, usually for a `VOLUME` of its image that has no mount.
struct AnonymousVolume: Sendable, Hashable {
    let service: String
    let target: String
    let directory: String
    /// The container's creation time, in seconds since 1970.
    let created: Int

    static func all(of container: Docker.Container) -> [AnonymousVolume] {
        (container.mounts ?? []).compactMap { mount -> AnonymousVolume? in
            guard mount.driver == "local", let name = mount.name, let target = mount.target else { return nil }
            guard name.utf8.count == 64, name.allSatisfy(\.isHexDigit) else { return nil }
            // Docker's container list often omits the directory of a volume.
            let source = mount.source ?? ""
            return AnonymousVolume(
                service: container.swarmService,
                target: target,
                directory: source.isEmpty ? "/var/lib/docker/volumes/\(name)/_data" : source,
                created: container.created ?? 0
            )
        }
    }

    /// A command that prints a file that the container has written. Files from the image keep their older times.
    var search: Command {
        let tests: [String] = ["-type", "f", "-size", "+0", "-newermt", "@\(created)"]
        return Command("find", [directory] + tests + ["-print", "-quit"], timeout: 10)
    }

    func warning(on host: String) -> String {
        """
        \(service) on \(host) has written files to \(target), which is not a named volume. They are neither moved nor \
        backed up, and the next container starts without them. To keep them, copy them out and then mount a named \
        volume there. If they are disposable, list the directory under `tmpfs`
        """
    }
}
