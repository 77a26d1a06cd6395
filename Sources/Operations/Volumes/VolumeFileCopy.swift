import DataStores
import Escaping
import Estate
import Hosts
import Planning
import Systems
import Workspace

/// Downloads files from a volume and uploads files to it, while its service runs.
package struct VolumeFileCopy: Workflow {
    package let context: OperationContext
    private let volume: String
    private let host: String?

    package init(_ context: OperationContext, volume: String, host: String?) {
        self.context = context
        self.volume = volume
        self.host = host
    }

    package func download(_ path: String, to destination: String) async throws {
        let local = try Self.localEnd(destination)
        let source = try await volumeEnd(path).end
        let transfer = FileTransfer(
            programs: programs,
            dialogue: dialogue,
            source: source,
            destination: local,
            name: source.path == "." ? volume : Self.name(of: path),
            needsDirectory: destination.hasByteSuffix("/")
        )
        let target = try await transfer.confirmTarget()
        say(try await transfer.copy(to: target, program: OwnBinary.real))
    }

    /// Uploads under the estate's lock, so that no restore replaces the volume meanwhile.
    ///
    /// - Parameter owner: `UID` or `UID:GID`, or nil to use the owner of the destination.
    package func upload(_ source: String, to path: String, owner: String?) async throws {
        if let owner, !Self.isOwner(owner) {
            throw Failure(
                .invalid,
                "`\(owner)` is not a numeric owner",
                next: "use numbers, such as --owner 33:33, because each image has its own user names"
            )
        }
        let local = try Self.localEnd(source)
        let (destination, server) = try await volumeEnd(path)
        let transfer = FileTransfer(
            programs: programs,
            dialogue: dialogue,
            source: local,
            destination: destination,
            name: Self.name(of: source),
            needsDirectory: path.hasByteSuffix("/"),
            owner: owner
        )
        let target = try await transfer.confirmTarget()
        try await change(volume, by: "trivet volume upload") { (hosts: any OpenHosts) in
            let program: String = try await hosts.program(on: server)
            return try await transfer.copy(to: target, program: program)
        }
    }

    private static func isOwner(_ text: String) -> Bool {
        UInt32(text.bytes(before: ":")) != nil && UInt32(text.bytes(after: ":") ?? "0") != nil
    }

    /// Returns nil for a path such as `pages/.`, which stands for the directory's contents.
    private static func name(of path: String) -> String? {
        let name = Paths.name(of: path)
        return ["", ".", ".."].contains(name) ? nil : name
    }

    /// Resolves a path on this machine. Its links are followed, because the operator chose it.
    private static func localEnd(_ path: String) throws -> FileTransfer.End {
        guard !path.isEmpty, path != "-" else {
            throw Failure(.invalid, "`\(path)` is not a path", next: "name a file or directory on this machine")
        }
        if let real = GuardedFiles.realPath(path) { return FileTransfer.End(path: real) }
        let absolute = Paths.join(HostFile.followed("."), path)
        let parent = "/" + Paths.components(of: absolute).dropLast().joined(separator: "/")
        return FileTransfer.End(path: Paths.join(HostFile.followed(parent), Paths.name(of: absolute)))
    }

    private func volumeEnd(_ path: String) async throws -> (end: FileTransfer.End, host: String) {
        let names: [String] = Paths.components(of: path).filter { $0 != "." }
        guard !names.contains("..") else {
            throw Failure(.invalid, "`\(path)` could lead out of the volume", next: "write the path without `..`")
        }
        let server = try await holder()
        let connector = workspace.connector
        let end = FileTransfer.End(
            path: (["."] + names).joined(separator: "/"),
            volume: volume,
            scripts: LiveCopy(volume: "\(VolumeConfig.root)/volumes/\(volume)"),
            command: { connector.command(for: server, script: $0) }
        )
        return (end: end, host: server.name)
    }

    /// Chooses the host that stores or uses the volume, which sees the service's latest writes. Any host can reach an
    /// unused volume on CephFS.
    private func holder() async throws -> Host {
        let hosts = try workspace.estate().hosts
        if let host, !hosts.contains(where: { $0.name == host }) {
            throw Failure.unknown("the estate has no host", [host], among: hosts.map(\.name), listing: "trivet status")
        }
        let all = try await VolumeClient(context).all()
        let status = try all.find(volume, host: host, report: say)
        let wanted: String? = status.host ?? status.holders.first ?? host
        let found = hosts.first { wanted == nil ? all.missing[$0.name] == nil : $0.name == wanted }
        guard let found else { throw Failure(.unreachable, "no host with \(volume) responds", next: "trivet status") }
        return found
    }
}
