import Escaping
import FoundationEssentials
import Hosts
import Planning
import Systems

/// Finds the files of ``HostData`` on this host. A source is an absolute path or the name of a local Docker volume.
struct HostPlaces: Sendable, Codable {
    private static let reserved = ["/proc", "/sys", "/dev", "/run", "/etc/trivet", "/var/lib/trivet", "/srv/trivet"]

    let docker: String
    /// The sources that containers write to.
    private let written: [String]
    /// The paths that are saved as a part of another one.
    private let inner: [String]
    /// The sources that a recovery has to restore.
    let awaited: [String]
    private let repository: String?
    private let records: String

    init(_ settings: BackupSettings?, places: JobPlaces = JobPlaces()) {
        docker = places.docker
        written = (settings?.hostData ?? []).map(\.source)
        inner = settings?.innerPaths ?? []
        awaited = settings?.awaitedData ?? []
        repository = settings?.directory
        records = "\(places.root)/var/lib/trivet/host-data"
    }

    /// - Throws: ``JobFailure`` with the status `missing` if there is no such volume, or with the reason for a refusal.
    func locate(_ source: String) async throws -> HostPlace {
        var path = source
        if !Paths.isAbsolute(source) {
            let format = #"{{or (index .Options "device") .Mountpoint}}"#
            let volume = try await Shell.run(Command(docker, ["volume", "inspect", "-f", format, "--", source]))
            guard volume.succeeded else { throw JobFailure(BackupCommands.Status.missing, volume.errors) }
            path = volume.output.bytes(before: "\n")
        }
        guard Paths.isAbsolute(path) else { throw JobFailure("\(source) is not on this host's disks") }
        path = try Self.resolve(path, distrusting: writtenPaths)
        for own in Self.reserved + (Paths.isAbsolute(source) ? ["/var/lib/docker"] : []) {
            guard !Paths.isWithin(own, path) else { throw JobFailure("\(path) contains \(own)") }
            guard !Paths.isWithin(path, own) || Paths.isWithin(path, "/run/media") else {
                throw JobFailure("\(path) is inside \(own)")
            }
        }
        return try HostPlace(path, records: records, repository: repository.map(Self.followed))
    }

    /// Returns the written parts of a source that are links to places which no backup has.
    func linksLeaving(_ source: String) -> [String] {
        inner.filter { $0.hasBytePrefix("\(source)/") }.filter { part in
            !writtenPaths.contains { Paths.isWithin(Self.followed(part), $0) }
        }
    }

    /// Lists the sources that running containers have mounted.
    func used() async throws -> [String] {
        let running: [String] = try await Shell.check(Command(docker, ["ps", "-q"])).lines
        guard !running.isEmpty else { return [] }
        // The status is ignored, because `inspect` fails if one of the containers has just been removed.
        let format = "{{range .Mounts}}{{println .Source}}{{println .Name}}{{end}}"
        return try await Shell.run(Command(docker, ["inspect", "-f", format] + running)).output.splitBytes(at: "\n")
    }

    /// The root does not count, because it is never saved.
    private var writtenPaths: [String] {
        written.filter(Paths.isAbsolute).map(Self.followed).filter { !Paths.name(of: $0).isEmpty }
    }

    private static func followed(_ path: String) -> String { (try? resolve(path, distrusting: [])) ?? path }

    /// Works like `realpath -m`, but refuses a link in one of the `written` directories.
    private static func resolve(_ path: String, distrusting written: [String]) throws -> String {
        var real = "/"
        var rest: [String] = Paths.components(of: path)
        var links = 0
        while !rest.isEmpty {
            let name: String = rest.removeFirst()
            let next: String = name == ".." ? Paths.directory(of: real) : Paths.join(real, name)
            guard Inode(next)?.kind == .link else {
                real = next
                continue
            }
            guard !written.contains(where: { Paths.isWithin(real, $0) }) else {
                throw JobFailure("\(next) is a symbolic link that a container can change")
            }
            links += 1
            guard links <= 40 else { throw JobFailure("\(next) is in a loop of symbolic links") }
            let target: String = try FileManager.default.destinationOfSymbolicLink(atPath: next)
            guard !target.containsBytes("\u{FFFD}") else {
                throw JobFailure("\(next) leads to a name that is not UTF-8")
            }
            if Paths.isAbsolute(target) { real = "/" }
            rest = Paths.components(of: target) + rest
        }
        return real
    }
}
