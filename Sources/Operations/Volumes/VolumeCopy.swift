import DataStores
import Estate
import Planning
import Systems
import Workspace

/// Finds the source and the receiving host of a copy into a volume, and asks before it deletes files.
package struct VolumeCopy: Workflow {
    package let context: OperationContext
    let name: String
    /// A directory on this machine, or `HOST:PATH`.
    let from: String?
    /// A volume of Docker's own, as `HOST:NAME`.
    let fromVolume: String?
    let host: String?
    /// Whether files that only the volume has are deleted.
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
        guard VolumeName.isValid(name) else { throw Failure(.invalid, "`\(name)` cannot name a volume") }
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
            throw Failure(.invalid, "one source is needed", next: "--from ./files, or --from-volume kestrel:old_data")
        }
    }

    /// The host that receives: where the volume lies; on CephFS that is every host, so the one with the files is best.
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
                next: "say where to make it: --host \(known.hosts.first?.name ?? "NAME")"
            )
        }
        let found = known.hosts.first { wanted == nil ? all.missing[$0.name] == nil : $0.name == wanted }
        guard let found else {
            throw Failure(
                .invalid,
                wanted.map { "the estate has no host \($0)" } ?? "no host answers",
                next: "trivet status"
            )
        }
        return found
    }
}

/// A volume that Docker made on one host.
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
                throw Failure(.invalid, "\(name) is a volume of Trivet's already", next: "trivet volume show \(name)")
            }
            guard words[0] == "local", words[1] == "0" else { throw onDemand(name, words[0], host, at: words[2]) }
            let users = try await session.run(
                Command("docker", ["ps", "--filter", "volume=\(name)", "--format", "{{.Names}}"])
            )
            if let user = users.lines.first {
                throw Failure(
                    .refused,
                    "the container \(user) uses the volume \(name): what it writes meanwhile would be torn",
                    host: host.name,
                    next: "stop it there, then copy again: docker stop \(user)"
                )
            }
            return words[2]
        }
    }

    /// Its directory is empty, or not there, while no container has it.
    private static func onDemand(_ name: String, _ driver: String, _ host: Host, at path: String) -> Failure {
        Failure(
            .refused,
            "Docker mounts the volume \(name) of the driver \(driver) only while a container has it",
            host: host.name,
            next: "let a container that writes nothing have it, `docker run -d -v \(name):/old IMAGE sleep infinity`,"
                + " and copy its directory: --from \(host.name):\(path)"
        )
    }
}
