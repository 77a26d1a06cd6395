import DataStores
import Estate
import Planning
import Systems
import Workspace

/// Prepares a copy into a volume. It resolves the source and the receiving host, and asks before deleting files.
package struct VolumeCopy: Workflow {
    package let context: OperationContext
    let name: String
    /// The source directory, as a local path or `HOST:PATH`.
    let from: String?
    /// The source as a plain Docker volume, written `HOST:NAME`.
    let fromVolume: String?
    let host: String?
    /// Whether to delete files in the volume that do not exist in the source.
    let isExact: Bool

    package init(
        _ context: OperationContext,
        name: String,
        from: String?,
        fromVolume: String?,
        host: String?,
        isExact: Bool
    ) {
        self.context = context
        self.name = name
        self.from = from
        self.fromVolume = fromVolume
        self.host = host
        self.isExact = isExact
    }

    package func run() async throws {
        guard VolumeName.isValid(name) else { throw Failure(.invalid, "`\(name)` is not a valid volume name") }
        let client = VolumeClient(context)
        let source = try await source(client)
        let target = try await target(client, for: source)
        try dialogue.agree(
            "Delete all files of \(name) that \(source.text) lacks?",
            otherwise: "nothing was copied",
            unless: !isExact
        )
        try await VolumeCopying(context: context, volume: name, source: source, target: target, isExact: isExact).run()
    }

    private func source(_ client: VolumeClient) async throws -> CopySource {
        let known = try workspace.estate()
        switch (from, fromVolume) {
        case (let from?, nil): return try CopySource(from, estate: known)
        case (nil, let volume?):
            let origin = try CopySource.volume(volume, estate: known)
            return try await .host(origin.host, DockerVolume.path(of: origin.name, on: origin.host, by: connections))
        default:
            throw Failure(
                .invalid,
                "the copy needs exactly one source",
                next: "use --from ./files, or --from-volume kestrel:old_data"
            )
        }
    }

    /// Chooses the receiving host, which is the one that stores the volume. On CephFS any host will do, so the host
    /// with the source files is preferred.
    private func target(_ client: VolumeClient, for source: CopySource) async throws -> Host {
        let known = try workspace.estate()
        let all = try await client.all()
        let here = all.volumes.filter { $0.name == name }.compactMap(\.host)
        var wanted = host
        if wanted == nil, here.count > 1 { throw EstateVolumes.ambiguity(name, here) }
        if wanted == nil { wanted = here.first }
        if wanted == nil, case .host(let host, _) = source { wanted = host.name }
        guard wanted != nil || all.engine == .ceph || known.hosts.count == 1 else {
            throw Failure(
                .invalid,
                "each host has volumes of its own, and none has \(name) yet",
                next: "choose where to create it with --host \(known.hosts.first?.name ?? "NAME")"
            )
        }
        let found = known.hosts.first { wanted == nil ? all.missing[$0.name] == nil : $0.name == wanted }
        guard let found else {
            throw Failure(
                .invalid,
                wanted.map { "the estate has no host \($0)" } ?? "no host responds",
                next: "trivet status"
            )
        }
        return found
    }
}

/// Locates a plain Docker volume, which Trivet does not manage, on a host.
private enum DockerVolume {
    static func path(of name: String, on host: Host, by connections: any Connections) async throws -> String {
        try await connections.withAny([host], fallback: false) { session in
            let format = "{{.Driver}} {{len .Options}} {{.Mountpoint}}"
            let found = try await session.run(Command("docker", ["volume", "inspect", "--format", format, "--", name]))
            let words = found.output.filter { !$0.isNewline }.split(separator: " ", maxSplits: 2).map(String.init)
            guard found.succeeded, words.count == 3 else {
                throw Failure(.invalid, "Docker has no volume \(name)", host: host.name, words: found.errors)
            }
            guard words[0] != VolumeDriver.name else {
                throw Failure(.invalid, "\(name) is already a Trivet volume", next: "trivet volume show \(name)")
            }
            guard words[0] == "local", words[1] == "0" else { throw onDemand(name, words[0], host, at: words[2]) }
            let users = try await session.run(
                Command("docker", ["ps", "--filter", "volume=\(name)", "--format", "{{.Names}}"])
            )
            if let user = users.lines.first {
                throw Failure(
                    .refused,
                    "the container \(user) uses the volume \(name), so the copy could be inconsistent",
                    host: host.name,
                    next: "stop it on that host, then copy again: docker stop \(user)"
                )
            }
            return words[2]
        }
    }

    /// Returns the error for a volume that cannot be copied, because its driver mounts it only while a container uses
    /// it.
    private static func onDemand(_ name: String, _ driver: String, _ host: Host, at path: String) -> Failure {
        Failure(
            .refused,
            "Docker mounts the volume \(name) of the driver \(driver) only while a container uses it",
            host: host.name,
            next: "mount it in an idle container with `docker run -d -v \(name):/old IMAGE sleep infinity`,"
                + " and copy its directory: --from \(host.name):\(path)"
        )
    }
}
